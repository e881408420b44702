package monitors

import (
	"bytes"
	"encoding/json"
	"strings"
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// sharedMask is built once for all nodes of a monitor.
type sharedMask struct {
	once sync.Once
	mask *monitoring.Mask
}

// masker returns the mask of the monitor's own secrets.
func (d *definition) masker() *monitoring.Mask {
	d.masked.once.Do(func() { d.masked.mask = monitoring.NewMask(&d.Check) })
	return d.masked.mask
}

// maskOf returns the mask of a check that the leader runs. SNMP and Windows checks have no
// secrets of their own, and use those of the node.
func (e *Engine) maskOf(in *instance) *monitoring.Mask {
	d := in.definition
	usesNodeAccess := d.SNMP != nil || d.Kind.UsesWinRM
	if d.Account() != "" && in.credential != nil || in.variableSecrets != nil && !usesNodeAccess {
		check, _ := in.filledCheck(e.o.Keys) // the check reports an error
		return monitoring.NewMask(&check)
	}
	if !usesNodeAccess {
		return d.masker()
	}
	var secrets []string
	_, _ = in.host.WithAccessSecrets(func(_ string, s futago.Secret) (futago.Secret, error) { // this never fails
		if plain, err := e.o.Keys.Open(s); err == nil { // otherwise the check reports it
			secrets = append(secrets, plain)
		}
		return s, nil
	})
	return monitoring.NewMask(&d.Check, secrets...)
}

// openVariables returns a node with the secret variables that a check uses in clear, and their mask.
func openVariables(n *futago.Node, c *monitoring.Check, keys resource.Keys) (*futago.Node, *monitoring.Mask, error) {
	var doc []byte
	var secrets []string
	opened, err := n.WithSecretVariables(func(field string, s futago.Secret) (futago.Secret, error) {
		if doc == nil {
			doc, _ = json.Marshal(c) // it was decoded from JSON
		}
		if !s.Sealed() || !bytes.Contains(doc, []byte("node."+strings.TrimPrefix(field, "variables."))) {
			return s, nil
		}
		plain, err := keys.Open(s)
		plain = strings.TrimPrefix(plain, kinds.JobSecretPrefix)
		secrets = append(secrets, plain)
		return futago.Secret(plain), err
	})
	if err != nil || secrets == nil {
		return n, nil, err
	}
	return &opened, monitoring.MaskOf(secrets), nil
}
