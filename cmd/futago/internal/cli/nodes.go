package cli

import (
	"fmt"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/futago/futago/internal/futago"
)

// SomeNodes names some nodes, and counts the others.
func SomeNodes(list []futago.FacilityID) string {
	const most = 4
	var names []string
	for _, n := range list[:min(len(list), most)] {
		names = append(names, string(n))
	}
	if len(list) > most {
		names = append(names, fmt.Sprintf("and %d more", len(list)-most))
	}
	return strings.Join(names, " ")
}

const (
	NodesPath  = "/api/v1/nodes"
	ScopesPath = "/api/v1/scopes"
)

func Facilities(list []string) []futago.FacilityID {
	out := []futago.FacilityID{}
	for _, s := range Given(list) {
		out = append(out, futago.FacilityID(s))
	}
	return out
}

const (
	RepositoryPath   = "/api/v1/repository"
	RegistrationPath = "/api/v1/settings/registration"
)

// NodeList takes the arguments up to the next flag or --. It is no slice, for the parser
// lets nothing follow one.
type NodeList struct{ IDs []futago.FacilityID }

// Decode implements [kong.MapperValue].
func (l *NodeList) Decode(ctx *kong.DecodeContext) error {
	for _, t := range ctx.Scan.PopWhile(kong.Token.IsValue) {
		l.IDs = append(l.IDs, futago.FacilityID(t.String()))
	}
	return nil
}
