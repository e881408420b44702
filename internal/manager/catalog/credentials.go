package catalog

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/kinds"
)

// Only a caller who may write credentials decides where they go.

func (e Editor) mayWriteCredentials() error {
	if mayWrite := e.Request.MayWrite; mayWrite != nil {
		return mayWrite(monitoring.Credentials.Info)
	}
	return nil
}

// mayRelayCredentials is mayWriteCredentials at a site that has any.
func (e Editor) mayRelayCredentials(ctx context.Context) error {
	refusal := e.mayWriteCredentials()
	if refusal == nil {
		return nil
	}
	if docs, err := e.Replica.Records().Scan(ctx, monitoring.Credentials.Class, record.Range{Limit: 1}); len(docs) == 0 {
		return err
	}
	return refusal
}

// checkCredentialTargets refuses to give a node or scope a credential, or to move a node that has one.
func (e Editor) checkCredentialTargets(x *node.Index, c futago.RepositoryChange) error {
	refusal := e.mayWriteCredentials()
	if refusal == nil {
		return nil
	}
	place := func(in *node.Index, n *futago.Node) string {
		w, s := cmp.Or(n.WinRM, &futago.WinRMAccess{}), cmp.Or(n.SSH, &futago.SSHAccess{})
		return fmt.Sprintln(monitoring.Address(n), cmp.Or(n.SNMP, &futago.SNMPAccess{}).Port, monitoring.ViaOf(in, n), w.Port, w.TLS, w.CA, w.Fingerprint, s.Port, s.HostKey)
	}
	next := x.Updated(c, 0, time.Time{})
	for _, s := range c.Scopes { // registration and discovery add nodes later
		for _, name := range scopeCredentials(next, s.ID) {
			if !slices.Contains(scopeCredentials(x, s.ID), name) {
				return fmt.Errorf("%s: the change gives the scope credential %s: %w", s.ID, name, refusal)
			}
		}
	}
	for _, n := range next.Members(futago.ScopeAll) {
		old, exists := x.Node(n.ID)
		for _, name := range monitoring.CredentialsOf(next, n) {
			if !exists || place(x, &old) != place(next, n) || !slices.Contains(monitoring.CredentialsOf(x, &old), name) {
				return fmt.Errorf("%s: the change decides which host receives credential %s: %w", n.ID, name, refusal)
			}
		}
	}
	return nil
}

// scopeCredentials returns what a node inherits by joining a scope.
func scopeCredentials(x *node.Index, id futago.FacilityID) (names []string) {
	for s, found := x.Scope(id); found; s, found = x.Scope(s.Parent) {
		names = append(names, s.Credentials...)
	}
	return names
}

// checkCredentialUsers refuses a monitor that hands credentials to a relay, and a registration
// rule that adds hosts to a scope with credentials.
func (e Editor) checkCredentialUsers(ctx context.Context, writes []record.Doc) error {
	refusal := e.mayRelayCredentials(ctx)
	if refusal == nil {
		return nil
	}
	for _, w := range writes {
		var m monitoring.Monitor
		if w.Class == monitoring.Monitors.Class && json.Unmarshal(w.Value, &m) == nil && monitoring.NamesRelay(m.Via) && m.UsesCredential() {
			return fmt.Errorf("monitor %q: via decides who receives the credentials of nodes: %w", w.Name, refusal)
		}
		if !kinds.Registration.Stores(w.Class, w.Name) {
			continue
		}
		scopes, err := kinds.Registration.JSON().Refs(w.Value)
		if err != nil {
			return err
		}
		for _, s := range scopes {
			if len(scopeCredentials(e.Replica.Machine.Index(), futago.FacilityID(s.Name))) > 0 {
				return fmt.Errorf("%s: the rule decides which hosts receive the credentials of scope %s: %w", s.Field, s.Name, refusal)
			}
		}
	}
	return nil
}

// missingCredentials warns of each name that is no credential. It is no error, because futago
// apply stores nodes before all other objects.
func missingCredentials(ctx context.Context, r record.Reader, c futago.RepositoryChange) (notes []string) {
	var names []string
	for i := range c.Nodes {
		names = append(names, c.Nodes[i].Credentials...)
	}
	for _, s := range c.Scopes {
		names = append(names, s.Credentials...)
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if doc, err := r.Get(ctx, monitoring.Credentials.Class, name); err == nil && doc == nil {
			notes = append(notes, fmt.Sprintf("credential %q does not exist yet; until it does, the checks that need it have no data", name))
		}
	}
	return notes
}
