package httpapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

const tooLargeForMemory = "MiB of memory"

// sendFile returns the reply to a body of a media type.
func (m smallManager) sendFile(method, path, form, body string) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), m.request(method, path, strings.NewReader(body))
	r.Header.Set("Content-Type", form)
	m.LocalHandler().ServeHTTP(w, r)
	return w
}

// TestLargestFilesAreRefusedUnparsed sends the densest YAML to each route that takes YAML.
func TestLargestFilesAreRefusedUnparsed(t *testing.T) {
	s := newServer(t)
	var doc struct {
		Paths map[string]map[string]struct {
			RequestBody struct{ Content map[string]json.RawMessage }
		}
	}
	if err := json.Unmarshal(s.do(t, request{path: "/openapi.json"}).body, &doc); err != nil {
		t.Fatal(err)
	}
	m, routes := newSmallManager(t, newFake()), 0
	for _, o := range operations(t, s) {
		if doc.Paths[o.path][strings.ToLower(o.method)].RequestBody.Content[fileOfYAML] == nil {
			continue
		}
		routes++
		for _, c := range []struct{ form, body string }{
			{fileOfYAML, "nodes:\n" + strings.Repeat("- id: h\n", 1_000_000)},
			{fileOfYAML, "nodes: [" + strings.Repeat("{},", 900_000) + "]"},
			{fileOfYAML, strings.Repeat("- - - - a\n", 800_000)},
			{fileOfYAML, strings.Repeat("#\n", 4_000_000)},
			{fileOfYAML, "a: " + strings.Repeat("!", 8_000_000)},
			{"text/csv", "id\n" + strings.Repeat("a\n", 4_000_000)},
		} {
			w := m.sendFile(o.method, o.path, c.form, c.body)
			if w.Code/100 != 4 || !strings.Contains(w.Body.String(), tooLargeForMemory) {
				t.Errorf("%s with %.20q: %d: %.200s", o.path, c.body, w.Code, w.Body)
			}
		}
	}
	if routes == 0 {
		t.Error("no route takes YAML")
	}
}

func TestLargestDraftsAreRefusedUnparsed(t *testing.T) {
	s, f := newServer(t), newFake()
	f.tokens = s.fake.tokens
	m := newSmallManager(t, f)
	for _, c := range []struct{ method, path, body string }{
		{http.MethodPost, "/editor/preview", `{"yaml":"jobs: [` + strings.Repeat(`a\u002c`, 500_000) + `]"}`},
		{http.MethodPost, "/config/yaml?kind=monitors", `{"text":"{` + strings.Repeat("a,", 500_000) + `}"}`},
		{http.MethodGet, "/schedule/preview?schedule=" + url.QueryEscape(strings.Repeat("?", 1_000_000)), ""},
	} {
		w, r := httptest.NewRecorder(), m.request(c.method, c.path, strings.NewReader(c.body))
		r.Header.Set("Authorization", "Bearer "+s.tokens[futago.RoleAdmin])
		m.Handler().ServeHTTP(w, r)
		if w.Code/100 != 4 || !strings.Contains(w.Body.String(), tooLargeForMemory) {
			t.Errorf("%.30s: %d: %.200s", c.path, w.Code, w.Body)
		}
	}
}

func TestLargeImports(t *testing.T) {
	tier.Long(t)
	m := newSmallManager(t, newFake())
	send := func(count int, node func(i int) string) *httptest.ResponseRecorder {
		var file strings.Builder
		file.WriteString("nodes:\n")
		for i := range count {
			file.WriteString(node(i))
		}
		return m.sendFile(http.MethodPut, "/api/v1/repository?dry_run=true", fileOfYAML, file.String())
	}
	w := send(55_000, func(i int) string {
		const node = "- id: n%d\n  name: Server\n  platform: linux\n  addresses: [127.1.%d.%d]\n  variables: {rack: r1, team: ops, env: prod}\n"
		return fmt.Sprintf(node, i, i/250, i%250+1)
	})
	if w.Code != http.StatusOK {
		t.Errorf("an ordinary import: %d: %.200s", w.Code, w.Body)
	}
	for _, count := range []int{240_000, 500_000} {
		w = send(count, func(i int) string { return fmt.Sprintf("- id: h%d\n", i) })
		if w.Code/100 != 4 {
			t.Errorf("%d nodes: %d: %.200s", count, w.Code, w.Body)
		}
	}
}
