package monitoring

import "slices"

// A credential with a use is the account of one named use of a template. That use takes no other, and no other check takes it.

// AccountUse returns the name of the use whose account the monitor takes, or "".
func (m *Monitor) AccountUse() string {
	if m.From == nil || m.Account() == "" {
		return ""
	}
	return m.From.Use
}

// OfUse returns the names of the credentials that are for a named use, or without a name those for all other checks.
// The name of a missing credential stays, so that the check reports it.
func (set CredentialSet) OfUse(use string, names []string) []string {
	forOthers := func(name string) bool { return set[name] != nil && set[name].Use != use }
	if !slices.ContainsFunc(names, forOthers) {
		return names
	}
	return slices.DeleteFunc(slices.Clone(names), forOthers)
}

func (c *Credential) validateUse() error {
	onlyAccounts := c.SNMP == nil && c.WinRM == nil && c.SSH == nil
	return require(c.Use == "" || onlyAccounts, "use: is only for sql and redis")
}
