package accountservice

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/access"
)

func TestOldEntriesShowNoSecretVariables(t *testing.T) {
	for _, c := range []access.Change{
		{Object: "nodes/n", After: []byte(`{"id":"n","scopes":["A"],"variables":{"API_TOKEN":"hush-1234","RACK":"shown"}}`)},
		{Object: "nodes/n", After: []byte(`{"addresses":"192.0.2.1","variables.API_TOKEN":"hush-1234","variables.RACK":"shown"}`)},
		{Object: "jobs/u", After: []byte(`{"id":"u","variables":[{"name":"DB_PASSWORD","value":"hush-1234"},{"name":"DB","value":"shown"}]}`)},
	} {
		c.Before = c.After
		entries := []access.Entry{{Changes: []access.Change{c}}}
		maskAudit(entries)
		got := string(entries[0].Changes[0].Before) + string(entries[0].Changes[0].After)
		if strings.Contains(got, "hush") || strings.Count(got, "shown") != 2 {
			t.Errorf("%s became %s", c.After, got)
		}
	}
}
