package httpapi

import (
	"net/http"
	"slices"
	"strings"

	"github.com/futago/futago/internal/text/lazy"
)

// fieldPath matches a path such as every, http.steps[1].url or thresholds.latency_ms.warning.
var fieldPath = lazy.MustCompile(`^(?:body\.|parameter )?([A-Za-z_][\w-]*(?:[.\[].*)?)$`)

// withFields returns a refusal with [Problem.Fields]. It precedes translation.
//
// A validator writes "PATH: reason", and each object around the field may add "PATH: " or its own
// name in front. This is the only place where the API reads that form.
func (p *Problem) withFields() *Problem {
	const maxDepth = 8
	if p.Status >= http.StatusInternalServerError || len(p.Errors) > 1 {
		return p
	}
	located := *p
	located.Fields = nil
	rest := p.Detail
	for range maxDepth {
		place, reason, found := strings.Cut(rest, ": ")
		if !found {
			break
		}
		path := fieldPath().FindStringSubmatch(place)
		if path != nil {
			located.Fields = slices.Insert(located.Fields, 0, FieldError{Field: path[1], Message: reason})
		}
		rest = reason
	}
	return &located
}
