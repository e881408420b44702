package monitors

import (
	"sync"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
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
	if d.Account() != "" && in.credential != nil {
		check, _ := in.filledCheck(e.o.Keys) // the check reports an error
		return monitoring.NewMask(&check)
	}
	if d.SNMP == nil && !d.Kind.UsesWinRM {
		return d.masker()
	}
	var secrets []string
	_, _ = in.host.WithSecrets(func(_ string, s futago.Secret) (futago.Secret, error) { // this never fails
		if plain, err := e.o.Keys.Open(s); err == nil { // otherwise the check reports it
			secrets = append(secrets, plain)
		}
		return s, nil
	})
	return monitoring.NewMask(&d.Check, secrets...)
}
