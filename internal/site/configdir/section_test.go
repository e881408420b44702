package configdir

import (
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/site/kinds"
)

func TestFetchFromAManagerThatListsOnlyStatuses(t *testing.T) {
	list := kinds.JobUnits.Describe().Path()
	manager := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Query().Has("definitions"):
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusUnprocessableEntity)
			_, _ = io.WriteString(w, `{"code":"invalid","status":422,"detail":"unknown query parameter"}`)
		case r.URL.Path == list:
			_, _ = io.WriteString(w, `[{"id":"nightly"}]`)
		default:
			_, _ = io.WriteString(w, `{"id":"nightly","jobs":[{"id":"dump","on":"db2","run":{"command":"shop-dump"}}]}`)
		}
	}))
	defer manager.Close()
	c, err := client.New(client.Config{
		Addresses: []string{manager.Listener.Addr().String()},
		CA:        pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: manager.Certificate().Raw}),
	})
	if err != nil {
		t.Fatal(err)
	}
	all := sections()
	units := all[slices.IndexFunc(all, func(s section) bool { return s.kind == kinds.JobUnits })]
	stored, err := units.fetch(t.Context(), c)
	if err != nil || len(stored) != 1 || !strings.Contains(string(stored[0].doc), "shop-dump") {
		t.Errorf("got %+v, %v", stored, err)
	}
}
