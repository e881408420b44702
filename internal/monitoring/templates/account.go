package templates

import (
	"slices"

	"github.com/futago/futago/internal/fact/inputfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/text/human"
)

// EndedAccount is the account that the checks of a dropped use took from their node's credentials.
type EndedAccount struct {
	Node        futago.FacilityID
	Driver, Use string
}

// account returns the driver of the account that the template's checks take from a credential, or "".
func (t *Template) account() string {
	for i := range t.Monitors {
		if driver := t.Monitors[i].Account(); driver != "" {
			return driver
		}
	}
	return ""
}

// planAccounts gives the request's account to its nodes and scopes, or warns of the nodes that lack one.
func (p *planner) planAccounts() error {
	driver, account := p.account(), p.Request.Account
	switch {
	case account != nil && (driver == "" || !p.Applies()):
		return inputfact.AccountUnused.Error(futago.CodeInvalid, p.Name)
	case account != nil:
		for _, u := range p.Uses {
			p.giveAccount(u, driver, *account)
		}
	case p.Applies() && p.Credentials != nil && driver != "" && driver != monitoring.RedisAccount:
		p.warnOfAccounts(driver)
	}
	return nil
}

// giveAccount stores an account as the first credential of one node or scope.
func (p *planner) giveAccount(u Use, driver string, account monitoring.Login) {
	name := freeName(driver, p.suffixOn(u.ID), false, func(name string) bool {
		return p.Credentials[name] != nil && !p.isOwnAccount(name, u.ID, driver)
	})
	p.Accounts = append(p.Accounts, p.credential(name, driver, account))
	putFirst := func(names []string) []string {
		return append([]string{name}, slices.DeleteFunc(slices.Clone(names), func(other string) bool { return other == name })...)
	}
	if u.Scope {
		scope, _ := p.Index.Scope(u.ID)
		scope.Credentials = putFirst(scope.Credentials)
		p.scopes = append(p.scopes, scope)
		return
	}
	n := *p.plannedNode(u.ID)
	before := p.Credentials.AccountOf(driver, p.Credentials.OfUse(p.use, monitoring.CredentialsOf(p.Index, &n)))
	if before != nil && before.Name != name {
		p.warn(inputfact.AccountReplaces.New(u.ID, before.Name))
	}
	n.Credentials = putFirst(n.Credentials)
	p.nodes = append(slices.DeleteFunc(p.nodes, func(other futago.Node) bool { return other.ID == n.ID }), n)
}

// credential returns an account as a credential of the planned use.
func (p *planner) credential(name, driver string, account monitoring.Login) monitoring.Credential {
	k := monitoring.NewCredential(name, driver, account)
	k.Use = p.use
	return k
}

// isOwnAccount reports whether a stored credential is only that account, and only that node or scope has it.
func (p *planner) isOwnAccount(name string, owner futago.FacilityID, driver string) bool {
	stored := p.Credentials[name]
	login := stored.Login(driver)
	if login == nil || !sameJSON(*stored, p.credential(name, driver, *login)) {
		return false
	}
	var holders []futago.FacilityID
	for _, n := range p.Index.Members(futago.ScopeAll) {
		if slices.Contains(n.Credentials, name) {
			holders = append(holders, n.ID)
		}
	}
	for _, s := range p.Index.Scopes() {
		if slices.Contains(s.Credentials, name) {
			holders = append(holders, s.ID)
		}
	}
	return slices.Equal(holders, []futago.FacilityID{owner})
}

func (p *planner) warnOfAccounts(driver string) {
	lacking := nodeSet{}
	for _, u := range p.Uses {
		monitors := p.currentOn(u.On)
		if !slices.ContainsFunc(monitors, func(m *monitoring.Monitor) bool { return m.Account() != "" }) {
			continue // the site has given them a user
		}
		scope, _ := p.Index.Scope(u.On) // a node that joins it inherits its credentials
		for _, n := range p.Index.Members(u.ID) {
			names := p.Credentials.OfUse(p.use, slices.Concat(monitoring.CredentialsOf(p.Index, n), scope.Credentials))
			if p.Credentials.AccountOf(driver, names) == nil {
				lacking[n.ID] = true
			}
		}
	}
	if len(lacking) > 0 {
		p.warn(inputfact.AccountMissing.New(p.Name, human.Few(lacking.sorted())))
	}
}
