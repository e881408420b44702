package provider

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

func TestReplacingATemplateWithMonitorsFailsThePlan(t *testing.T) {
	replies := map[string]string{
		"/api/v1/templates/used": `{}`, "/api/v1/templates/unused": `{}`,
		"/api/v1/monitors": `[{"name":"own"},{"name":"port","from":{"template":"used"}},{"name":"left","from":{"template":"new"}}]`,
	}
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reply, found := replies[r.URL.Path]
		if !found {
			w.WriteHeader(http.StatusNotFound)
			reply = `{"status":404,"code":"not-found"}`
		}
		_, _ = io.WriteString(w, reply)
	}))
	defer server.Close()
	all := kinds()
	k := all[slices.IndexFunc(all, func(k *kind) bool { return k.Resource == "template" })]
	whole, objectType := field{Type: typeObject, Fields: k.Fields}, k.schema().Type().TerraformType(t.Context())
	for _, force := range []bool{false, true} {
		o := object{kind: k, api: &client{http: server.Client(), managers: []string{server.Listener.Addr().String()}, force: force}}
		for name, refused := range map[string]bool{"used": true, "unused": false, "new": false} {
			planned, err := whole.decode(objectType, json.RawMessage(`{"name":"`+name+`"}`))
			if err != nil {
				t.Fatal(err)
			}
			err = o.checkReplacement(t.Context(), planned)
			if refused != (err != nil) || refused && !strings.Contains(err.Error(), ": monitor port.") {
				t.Errorf("template %s, force %t: got %v", name, force, err)
			}
		}
	}
}
