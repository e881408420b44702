package catalog

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/text/lazy"
)

var sealedText = lazy.MustCompile(futago.SealedPrefix + `[A-Za-z0-9+/]+`)

// withoutUnchanged leaves out the objects whose entry would only advance their revision or seal
// their secrets again. That would change an ETag, and make a group's host retry a failed start.
// Other kinds have no revision, and keep their sealed text. A PUT of settings is a compare-and-swap.
func (e Editor) withoutUnchanged(ctx context.Context, k resource.Kind, writes []record.Doc) (changed []record.Doc, _ error) {
	info := k.Describe()
	swapsSettings := info.Only != "" && !e.Request.Merged
	if !info.OwnRoutes || swapsSettings {
		return writes, nil
	}
	for _, w := range writes {
		stored, err := e.Replica.Records().Get(ctx, w.Class, w.Name)
		if err != nil {
			return nil, err
		}
		if stored == nil || !e.sameContent(k.Type(), stored, w.Value) {
			changed = append(changed, w)
		}
	}
	return changed, nil
}

// withoutUnchangedNodes leaves out the nodes that repeat their stored secrets in plain text.
func (e Editor) withoutUnchangedNodes(x *node.Index, c futago.RepositoryChange) []futago.Node {
	return slices.DeleteFunc(c.Nodes, func(n futago.Node) bool {
		old, exists := x.Node(n.ID)
		if !exists || slices.Contains(c.Remove, n.ID) {
			return false
		}
		before, errBefore := e.digestSecrets(old)
		after, errAfter := e.digestSecrets(n)
		return errBefore == nil && errAfter == nil && bytes.Equal(before, after)
	})
}

// digestSecrets returns a node's JSON with a digest in place of each secret.
func (e Editor) digestSecrets(n futago.Node) ([]byte, error) {
	n, err := n.WithSecrets(func(_ string, s futago.Secret) (futago.Secret, error) { return e.digest(s) })
	if err != nil {
		return nil, err
	}
	return json.Marshal(n)
}

// digest is the same for each sealed text of a secret. It has the prefix of one, so that it can be encoded.
func (e Editor) digest(s futago.Secret) (_ futago.Secret, err error) {
	plain := s.Reveal()
	if s.Sealed() {
		plain, err = e.Keys.Open(s)
		plain = strings.TrimPrefix(plain, kinds.JobSecretPrefix) // of a variable
	}
	return futago.Secret(fmt.Sprintf("%s%x", futago.SealedPrefix, sha256.Sum256([]byte(plain)))), err
}

func (e Editor) sameContent(t reflect.Type, stored, next json.RawMessage) bool {
	before, errBefore := e.content(t, stored)
	after, errAfter := e.content(t, next)
	return errBefore == nil && errAfter == nil && bytes.Equal(before, after)
}

// content returns an object's JSON without its revision, and with digests in place of sealed texts.
func (e Editor) content(t reflect.Type, doc json.RawMessage) ([]byte, error) {
	v := reflect.New(t)
	if err := json.Unmarshal(doc, v.Interface()); err != nil {
		return nil, err
	}
	revision := v.Elem().FieldByName("Revision")
	if revision.IsValid() {
		revision.SetZero()
	}
	text, err := json.Marshal(v.Interface())
	return sealedText().ReplaceAllFunc(text, func(sealed []byte) []byte {
		digest, err := e.digest(futago.Secret(sealed))
		if err != nil { // it may be ordinary text
			return sealed
		}
		return []byte(digest.Reveal())
	}), err
}
