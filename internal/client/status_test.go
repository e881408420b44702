package client

import (
	"encoding/pem"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestStatusAmongStrongReads(t *testing.T) {
	manager := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.RawQuery != "" {
			t.Errorf("a manager refuses the query %q", r.URL.RawQuery)
		}
		_, _ = io.WriteString(w, `{"cluster_version":9}`)
	}))
	defer manager.Close()
	c, err := New(Config{
		Addresses: []string{manager.Listener.Addr().String()},
		CA:        pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: manager.Certificate().Raw}),
	})
	if err != nil {
		t.Fatal(err)
	}
	if status, err := c.WithStrongReads().Status(t.Context()); err != nil || status.ClusterVersion != 9 {
		t.Errorf("got version %d, %v", status.ClusterVersion, err)
	}
}
