package monitors

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/resource"
)

func (c *config) setCredentials(list []*monitoring.Credential) {
	c.credentials = monitoring.CredentialSet{}
	for _, k := range list {
		c.credentials[k.Name] = k
	}
}

func (c *config) credentialFor(m *monitoring.Monitor, id futago.FacilityID) (*monitoring.Credential, error) {
	n, _ := c.nodes.Node(id)
	return c.credentials.For(&m.Check, &n, c.credentials.OfUse(m.AccountUse(), monitoring.CredentialsOf(c.nodes, &n)))
}

// sameCredential reports whether an instance of an unchanged monitor and node still signs in as it did.
func (c *config) sameCredential(in *instance) bool {
	if !in.policy.UsesCredential() {
		return true
	}
	k, err := c.credentialFor(in.policy.Monitor, in.node)
	return k == in.credential && err == nil && in.err == nil
}

// filledCheck returns the check with the node's variables and credential.
func (in *instance) filledCheck(keys resource.Keys) (monitoring.Check, error) {
	check, err := in.definition.For(in.host)
	if err == nil {
		err = in.credential.SignIn(&check, keys)
	}
	return check, err
}
