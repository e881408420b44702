package configdir

import (
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/futago/futago/internal/client"
)

func TestAListThatIsMissingIsNotEmpty(t *testing.T) {
	manager := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusNotFound)
		_, _ = io.WriteString(w, `{"code":"not_found","status":404,"detail":"no such route"}`)
	}))
	defer manager.Close()
	c, err := client.New(client.Config{
		Addresses: []string{manager.Listener.Addr().String()},
		CA:        pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: manager.Certificate().Raw}),
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range sections() {
		stored, err := s.fetch(t.Context(), c)
		if err == nil {
			t.Errorf("%s: got %d objects and no error", s.file(), len(stored))
		}
	}
}
