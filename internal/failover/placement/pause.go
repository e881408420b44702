package placement

import (
	"cmp"
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/futago"
)

// pause pauses or continues one monitor, or all.
func pause(g *futago.Group, s *futago.GroupState, by string, w futago.GroupWord) (why *futago.Fact, _ error) {
	if w.Host != "" {
		return nil, futago.Errorf(futago.CodeInvalid, "%s applies to both hosts", w.Verb).WithAction("leave out the host")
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
		return nil, futago.Errorf(futago.CodeInvalid, "group %q has no monitor %.64s", g.Name, cmp.Or(w.Monitor, "at all")).WithAction("see futago groups export %s", g.Name)
	}
	s.Paused = paused
	if w.Verb == "pause" {
		return groupfact.MonitorsPaused.New(by, strings.Join(named, ", ")), nil
	}
	return groupfact.MonitorsContinued.New(by, strings.Join(named, ", ")), nil
}
