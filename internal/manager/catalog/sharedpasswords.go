package catalog

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/node/relayid"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/human"
)

// warnOfSharedPasswords warns if a plan's monitors send one password to the agents of several hosts.
func (e Editor) warnOfSharedPasswords(ctx context.Context, p *plan) error {
	var monitors []monitoring.Monitor
	for _, w := range p.batch.Writes {
		var m monitoring.Monitor
		if w.Class == monitoring.Monitors.Class && bytes.Contains(w.Value, []byte(relayid.Agent)) && json.Unmarshal(w.Value, &m) == nil {
			monitors = append(monitors, m)
		}
	}
	if len(monitors) == 0 {
		return nil
	}
	x := e.Replica.Machine.Index()
	o := e.newOverlay(x, futago.RepositoryChange{})
	if p.repository != nil {
		x = x.Updated(p.repository.Change, 0, time.Time{})
	}
	_ = o.add(p.batch, resource.Outcome{}, nil) // it only fails with the error that it is given
	credentials, err := monitoring.Credentials.All(ctx, o)
	if err != nil {
		return err
	}
	set := monitoring.NewCredentialSet(credentials)
	for i := range monitors {
		receivers := e.passwordReceivers(x, &monitors[i], set)
		for _, password := range slices.Sorted(maps.Keys(receivers)) {
			nodes := receivers[password]
			note := fact.Text(inputfact.PasswordShared.New(len(nodes), human.Few(nodes)))
			if len(nodes) > 1 && !slices.Contains(p.notes, note) {
				p.notes = append(p.notes, note)
			}
		}
	}
	return nil
}

// passwordReceivers returns the nodes whose own agents get a monitor's secret, by a value that is the same for equal passwords.
func (e Editor) passwordReceivers(x *node.Index, m *monitoring.Monitor, set monitoring.CredentialSet) map[string][]futago.FacilityID {
	receivers := map[string][]futago.FacilityID{}
	hasOwn := m.HasSecrets()
	for _, n := range x.Members(m.On) {
		if !m.Relayable() || m.ViaOfNode(n.ID) != relayid.Agent {
			continue
		}
		if hasOwn {
			receivers[""] = append(receivers[""], n.ID)
		} else if k, _ := set.For(&m.Check, n, set.OfUse(m.AccountUse(), monitoring.CredentialsOf(x, n))); k != nil { // a missing one has its own warning
			password := k.Name
			if login := k.Login(m.Account()); login != nil && resource.Open(login, e.Keys) == nil {
				password = string(login.Password)
			}
			receivers[password] = append(receivers[password], n.ID)
		}
	}
	return receivers
}
