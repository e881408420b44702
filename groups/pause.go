package groups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/futago/futago"
)

// pause pauses or continues one monitor, or all.
func pause(g *futago.Group, s *futago.GroupState, w futago.GroupWord) (why string, _ error) {
	if w.Host != "" {
		return "", futago.Errorf(futago.CodeInvalid, "%s applies to both hosts", w.Verb).WithAction("leave out the host")
	}
	var paused, named []string
	for _, m := range g.Monitors {
		pauses := slices.Contains(s.Paused, m.Name)
		if w.Monitor == "" || w.Monitor == m.Name {
			named, pauses = append(named, m.Name), w.Verb == "pause"
		}
		if pauses {
			paused = append(paused, m.Name)
		}
	}
	if named == nil {
		return "", futago.Errorf(futago.CodeInvalid, "group %q has no monitor %.64s", g.Name, cmp.Or(w.Monitor, "at all")).WithAction("see futago groups export %s", g.Name)
	}
	s.Paused = paused
	return fmt.Sprintf("%sd monitor %s", w.Verb, strings.Join(named, ", ")), nil
}
