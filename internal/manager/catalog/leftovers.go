package catalog

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/discovery"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/text/human"
)

// The removal of a node or of a template's use names what it leaves behind.

// maxCommands is how many commands one warning spells out.
const maxCommands = 6

// leftovers names the credentials that nothing needs after a change, and the removed nodes that will return.
// after reads the objects as the change leaves them.
func (e Editor) leftovers(ctx context.Context, after record.Reader, x *node.Index, c futago.RepositoryChange, ended []templates.EndedAccount) ([]string, error) {
	if len(c.Remove)+len(ended) == 0 {
		return nil, nil
	}
	next := x.Updated(c, 0, time.Time{})
	left, err := readCredentialsLeft(ctx, after, next)
	if err != nil {
		return nil, err
	}
	for _, id := range c.Remove {
		n, _ := x.Node(id)
		left.addOfRemoved(n.Credentials)
	}
	if err := left.addOfEnded(ctx, after, ended); err != nil {
		return nil, err
	}
	returning, err := e.returningNodes(ctx, next, c.Remove)
	return append(left.notes(), returning...), err
}

// credentialsLeft collects the credentials that a change leaves without a user, and the commands that remove them.
type credentialsLeft struct {
	nodes  *node.Index
	stored monitoring.CredentialSet
	// holders counts the nodes, scopes and discoveries that name each credential.
	holders         map[string]int
	names, commands []string
}

func readCredentialsLeft(ctx context.Context, r record.Reader, next *node.Index) (*credentialsLeft, error) {
	list, err := monitoring.Credentials.All(ctx, r)
	left := &credentialsLeft{nodes: next, stored: monitoring.NewCredentialSet(list), holders: map[string]int{}}
	if err != nil || len(list) == 0 {
		return left, err
	}
	count := func(names []string) {
		for _, name := range names {
			left.holders[name]++
		}
	}
	for _, n := range next.Members(futago.ScopeAll) {
		count(n.Credentials)
	}
	for _, s := range next.Scopes() {
		count(s.Credentials)
	}
	discoveries, err := discovery.Discoveries.All(ctx, r)
	for i := range discoveries {
		count(discoveries[i].Credentials)
	}
	return left, err
}

func (l *credentialsLeft) addOfRemoved(names []string) {
	for _, name := range names {
		if l.stored[name] != nil && l.holders[name] == 0 && !slices.Contains(l.names, name) {
			l.names = append(l.names, name)
			l.commands = append(l.commands, "futago credential remove "+name)
		}
	}
}

// addOfEnded adds the accounts of dropped uses. Their nodes still name them, so the command first ends that.
func (l *credentialsLeft) addOfEnded(ctx context.Context, r record.Reader, ended []templates.EndedAccount) error {
	if len(ended) == 0 || len(l.stored) == 0 {
		return nil
	}
	monitors, err := monitoring.Monitors.All(ctx, r)
	if err != nil {
		return err
	}
	for _, account := range ended {
		n, _ := l.nodes.Node(account.Node)
		k := l.stored.AccountOf(account.Driver, l.stored.OfUse(account.Use, n.Credentials))
		if k == nil || l.holders[k.Name] > 1 || slices.Contains(l.names, k.Name) || l.takes(&n, k, monitors) {
			continue
		}
		others := slices.DeleteFunc(slices.Clone(n.Credentials), func(name string) bool { return name == k.Name || slices.Contains(l.names, name) })
		l.names = append(l.names, k.Name)
		l.commands = append(l.commands, fmt.Sprintf("futago node set %s --credential '%s' && futago credential remove %s", n.ID, strings.Join(others, ","), k.Name))
	}
	return nil
}

// takes reports whether a job or one of the monitors may sign in to a node with a credential.
func (l *credentialsLeft) takes(n *futago.Node, k *monitoring.Credential, monitors []monitoring.Monitor) bool {
	if k.SNMP != nil || k.WinRM != nil || k.SSH != nil {
		return true
	}
	return slices.ContainsFunc(monitors, func(m monitoring.Monitor) bool {
		return k.Login(m.Account()) != nil && m.AccountUse() == k.Use && slices.Contains(l.nodes.Nodes(m.On), n.ID)
	})
}

func (l *credentialsLeft) notes() []string {
	if len(l.names) == 0 {
		return nil
	}
	commands := strings.Join(l.commands[:min(len(l.commands), maxCommands)], " && ")
	if len(l.commands) > maxCommands {
		commands += " && ..."
	}
	return []string{fact.Text(inputfact.CredentialLeft.New(human.Few(l.names), commands))}
}

// returningNodes warns of the removed nodes whose agents a registration rule would add to the repository next.
func (e Editor) returningNodes(ctx context.Context, next *node.Index, removed []futago.FacilityID) ([]string, error) {
	if len(removed) == 0 || e.Agents == nil {
		return nil, nil
	}
	registration, err := e.Replica.Store.Registration(ctx)
	if err != nil || len(registration.Rules) == 0 {
		return nil, err
	}
	agents, err := e.listAgents(ctx)
	if err != nil {
		return nil, err
	}
	removed = slices.Sorted(slices.Values(removed))
	var nodes []futago.FacilityID
	var first string
	for i := range agents {
		a := &agents[i]
		for _, id := range a.Serves {
			if _, goes := slices.BinarySearch(removed, id); !goes || !wouldRegister(next, registration.Rules, a) {
				continue
			}
			if nodes == nil {
				first = a.ID
			}
			nodes = append(nodes, id)
		}
	}
	if nodes == nil {
		return nil, nil
	}
	return []string{fact.Text(inputfact.NodeReturns.New(human.Few(nodes), first))}, nil
}

// wouldRegister reports whether an agent's next poll would create a node.
func wouldRegister(x *node.Index, rules []futago.RegistrationRule, a *futago.AgentStatus) bool {
	poll := futago.AgentPoll{HostNames: a.HostNames, Addresses: a.Addresses, Platform: a.Platform}
	if served, _ := x.Agent(poll); len(served) > 0 || len(a.Facilities) > 0 {
		return false
	}
	id, err := x.Edit().Registrar(rules).Add(&poll)
	return err == nil && id != ""
}
