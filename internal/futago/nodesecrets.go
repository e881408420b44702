package futago

import (
	"maps"
	"slices"
)

// WithSecrets returns a copy of the node in which each secret that is set is replaced by what f makes of it.
func (n Node) WithSecrets(f func(field string, s Secret) (Secret, error)) (Node, error) {
	n, err := n.WithAccessSecrets(f)
	if err != nil {
		return n, err
	}
	return n.WithSecretVariables(f)
}

// WithSecretVariables is [Node.WithSecrets] for the variables.
func (n Node) WithSecretVariables(f func(field string, s Secret) (Secret, error)) (Node, error) {
	var secrets []string
	for name := range n.Variables {
		if n.IsSecret(name) {
			secrets = append(secrets, name)
		}
	}
	if secrets == nil {
		return n, nil
	}
	slices.Sort(secrets)
	n.Variables = maps.Clone(n.Variables)
	for _, name := range secrets {
		s, err := f("variables."+name, Secret(n.Variables[name]))
		if err != nil {
			return n, err
		}
		n.Variables[name] = s.Reveal()
	}
	return n, nil
}

// minCiphertext is the length of the shortest sealed text.
const minCiphertext = len(SealedPrefix) + 38

// IsSecret reports whether a variable has the name of a credential and is no mere setting, or holds a login.
// One among PlainVariables remains a secret until it gets a new value.
func (n *Node) IsSecret(variable string) bool {
	value := n.Variables[variable]
	if value == Masked || Secret(value).Sealed() && len(value) >= minCiphertext {
		return true
	}
	return !slices.Contains(n.PlainVariables, variable) && (HoldsLogin(value) || IsCredentialName(variable) && !IsSetting(value))
}

// ShownVariables returns the variables with their secrets masked.
func (n Node) ShownVariables() map[string]string {
	n, _ = n.WithSecretVariables(func(string, Secret) (Secret, error) { return Masked, nil }) // this never fails
	return n.Variables
}
