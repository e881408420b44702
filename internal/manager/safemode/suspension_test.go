package safemode

import (
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

func TestResealingKeepsTheRevision(t *testing.T) {
	revision := func(url, secret string) Object {
		return Of(Monitors, record.Doc{Name: "m", Value: []byte(`{"url":"` + url + `","password":"` + futago.SealedPrefix + secret + `"}`)})
	}
	if old := revision("a", "AAAA"); old != revision("a", "B+/B") || old == revision("b", "AAAA") {
		t.Error("the revision must follow everything but the secrets")
	}
}
