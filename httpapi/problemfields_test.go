package httpapi

import (
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestProblemNamesItsField(t *testing.T) {
	for detail, want := range map[string][]FieldError{
		`monitor "shop": every: must be between 1s and 24h`: {{"every", "must be between 1s and 24h"}},
		`monitor "shop": http.steps[1].url: is required`:    {{"http.steps[1].url", "is required"}},
		`channel "ops": mail: server: is required`:          {{"server", "is required"}, {"mail", "server: is required"}},
		`body.name: expected length >= 1`:                   {{"name", "expected length >= 1"}},
		`parameter port: is required`:                       {{"port", "is required"}},
		`node "web2" does not exist`:                        nil,
		`the file is not valid: it is empty`:                nil,
	} {
		p := &Problem{Status: http.StatusUnprocessableEntity, Detail: detail}
		if diff := cmp.Diff(want, p.withFields().Fields); diff != "" {
			t.Errorf("%s:\n%s", detail, diff)
		}
		// The provider takes a refusal with errors for one that no other change can cure.
		if p.withFields().Errors != nil {
			t.Errorf("%s has become a violation of the schema", detail)
		}
	}
}
