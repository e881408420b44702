package units

import (
	"context"
	"strings"

	"github.com/futago/futago/internal/failover/unitgraph"
)

// listeners remembers for each template whether a socket starts an instance of it for every connection.
type listeners map[string]bool

// passing reports whether a unit serves only one user's sessions or one connection.
func (known listeners) passing(ctx context.Context, host Host, name string) (bool, error) {
	template, _, isInstance := strings.Cut(name, "@")
	switch {
	case !isInstance || !strings.HasSuffix(name, ".service"):
		return false, nil
	case template == "user" || template == "user-runtime-dir":
		return true, nil
	}
	accepts, asked := known[template]
	if asked {
		return accepts, nil
	}
	socket, err := host.Show(ctx, template+".socket")
	if err != nil {
		return false, err
	}
	known[template] = socket[0]["Accept"] == "yes"
	return known[template], nil
}

// lasting reports whether a unit is part of the host's configuration. One that was removed or masked stays failed until the next boot.
func lasting(u unitgraph.Unit) bool {
	removed := u["LoadState"] == "not-found" || u["LoadState"] == "masked"
	return u["Transient"] != "yes" && !removed
}
