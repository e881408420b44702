package client_test

import (
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
)

func TestLostReplyIsUnknown(t *testing.T) {
	for _, h2 := range []bool{false, true} {
		serve := func(h http.HandlerFunc) *httptest.Server {
			s := httptest.NewUnstartedServer(h)
			s.EnableHTTP2 = h2
			s.StartTLS()
			t.Cleanup(s.Close)
			return s
		}
		drops := serve(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
		busy := serve(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, `{"status":503,"code":"unavailable"}`, http.StatusServiceUnavailable)
		})
		for _, c := range []struct {
			method    string
			addresses []string
			want      futago.Code
		}{
			{http.MethodPut, []string{drops.URL}, futago.CodeUnknown},
			{http.MethodPut, []string{drops.URL, busy.URL}, futago.CodeUnknown},
			{http.MethodPut, []string{busy.URL}, futago.CodeUnavailable},
			{http.MethodGet, []string{drops.URL}, futago.CodeUnavailable},
		} {
			cl, err := client.New(client.Config{Addresses: c.addresses, CA: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: busy.Certificate().Raw})})
			if err != nil {
				t.Fatal(err)
			}
			if err := cl.Do(t.Context(), c.method, "/", "", nil, nil); futago.CodeOf(err) != c.want {
				t.Errorf("%+v: got %v", c, err)
			}
			if err := cl.Do(t.Context(), c.method, "/?dry_run=true", "", nil, nil); futago.CodeOf(err) != futago.CodeUnavailable {
				t.Errorf("%+v as a dry run: got %v", c, err)
			}
			cl.Close()
		}
	}
}
