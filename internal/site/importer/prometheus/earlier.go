package prometheus

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/futago/futago/internal/monitoring"
)

// The description of an imported monitor starts with origin, and identifies it in the next import.
// It ends with inFolder and the path of a job's file, or of a rule file's folder.
const (
	origin   = "Imported from Prometheus: "
	inFolder = ", in "
)

// source is the jobs or rules of a file, as the start and end of its monitors' descriptions.
type source struct{ start, end string }

func jobsOf(path string) source {
	absolute, _ := filepath.Abs(path) // it succeeded when the file was read
	return source{"job ", inFolder + absolute}
}

func (s source) describe(what string) string { return origin + s.start + what + s.end }

// earlier has the monitors of other imports until this one claims them, by description without the folder.
type earlier map[string][]monitoring.Monitor

func earlierOf(all []monitoring.Monitor) earlier {
	e := earlier{}
	for _, m := range all {
		if key, _, _ := strings.Cut(m.Description, inFolder); strings.HasPrefix(key, origin) {
			e[key] = append(e[key], m)
		}
	}
	return e
}

// claim takes the first monitor of a description that fits, or returns nil.
func (e earlier) claim(description string, fits func(monitoring.Monitor) bool) *monitoring.Monitor {
	key, _, _ := strings.Cut(description, inFolder)
	i := slices.IndexFunc(e[key], fits)
	if i < 0 {
		return nil
	}
	m := e[key][i]
	e[key] = slices.Delete(e[key], i, i+1)
	return &m
}

// unclaimed names the remaining monitors of some sources.
func (e earlier) unclaimed(sources []source) (names []string) {
	for _, list := range e {
		for _, m := range list {
			if slices.ContainsFunc(sources, func(s source) bool {
				return strings.HasPrefix(m.Description, origin+s.start) && strings.HasSuffix(m.Description, s.end)
			}) {
				names = append(names, m.Name)
			}
		}
	}
	slices.Sort(names)
	return names
}
