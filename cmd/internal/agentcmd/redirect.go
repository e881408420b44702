package agentcmd

import (
	"slices"

	"github.com/futago/futago/internal/cluster/enrol"
)

// redirected puts the configured managers before a token's own addresses, which are not signed.
func redirected(token string, managers []string) (string, error) {
	t, err := enrol.Parse(token)
	if err != nil || len(managers) == 0 {
		return token, err
	}
	t.Managers = slices.Concat(managers, slices.DeleteFunc(t.Managers, func(a string) bool { return slices.Contains(managers, a) }))
	return t.Encode()
}
