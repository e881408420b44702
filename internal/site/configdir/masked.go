package configdir

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/site/kinds"
)

// markMasked returns a document with mark in place of each masked secret. Other asterisks stay.
func (s section) markMasked(doc json.RawMessage, mark func() string) (json.RawMessage, error) {
	if !bytes.Contains(doc, []byte(futago.Masked)) {
		return doc, nil
	}
	anyVariable := func(*futago.JobStart, string) bool { return true }
	return s.edit(doc, func(v reflect.Value) {
		replaceSecrets(v, anyVariable, func(secret string) string {
			if secret == futago.Masked {
				return mark()
			}
			return secret
		})
	})
}

// noteUnstored records the masked secrets of an object that does not exist yet. stored is nil then.
func (p *Plan) noteUnstored(s section, o object, stored json.RawMessage) error {
	if stored != nil && s.kind != kinds.IntakeSettings {
		return nil
	}
	mark := newKey()
	marked, err := s.markMasked(o.doc, func() string { return mark })
	if err != nil || !bytes.Contains(marked, []byte(mark)) {
		return err
	}
	kept := stringsOf(stored)
	for _, f := range stringsOf(marked) {
		isKept := slices.ContainsFunc(kept, func(k field) bool { return k.label == f.label && k.text == futago.Masked })
		if strings.Contains(f.text, mark) && !isKept {
			p.unstored = append(p.unstored, path.Join(s.name(), o.name)+": "+f.label)
		}
	}
	return nil
}

// noteUnstoredOfNodes records the masked secrets that the stored nodes lack.
func (p *Plan) noteUnstoredOfNodes(x *node.Index, nodes []futago.Node) {
	for i := range nodes {
		stored, _ := x.Node(nodes[i].ID)
		kept := nodeSecrets(&stored)
		_, _ = nodes[i].WithSecrets(func(field string, s futago.Secret) (futago.Secret, error) { // it never fails
			if s == futago.Masked && kept[field] == "" {
				p.unstored = append(p.unstored, fmt.Sprintf("nodes/%s: %s", nodes[i].ID, field))
			}
			return s, nil
		})
	}
}

// nodeSecrets returns a node's secrets by field.
func nodeSecrets(n *futago.Node) map[string]futago.Secret {
	secrets := map[string]futago.Secret{}
	_, _ = n.WithSecrets(func(field string, s futago.Secret) (futago.Secret, error) { // it never fails
		secrets[field] = s
		return s, nil
	})
	return secrets
}

// checkUnstored returns one error for all masks that stand for nothing.
func (p *Plan) checkUnstored() error {
	if len(p.unstored) == 0 {
		return nil
	}
	return listError("these secrets are masked, but the cluster has no value for them; write {env: NAME} or {file: PATH} in their place, as futago export --secret-refs does", p.unstored)
}
