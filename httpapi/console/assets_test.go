package console

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
)

func TestAssetsAreCompressedAndCached(t *testing.T) {
	get := func(address, header, value string) *httptest.ResponseRecorder {
		w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodGet, address, http.NoBody)
		r.Header.Set(header, value)
		serveAsset(w, r)
		return w
	}
	old, packed := get("/static/console.js?v=old", "Accept-Encoding", "gzip;q=0"), get(assetURL("console.js"), "Accept-Encoding", "br, gzip")
	if old.Header().Get("Cache-Control") != "no-cache" || !strings.Contains(packed.Header().Get("Cache-Control"), "immutable") {
		t.Errorf("got %v and %v", old.Header(), packed.Header())
	}
	z, err := gzip.NewReader(packed.Body)
	if err != nil {
		t.Fatal(err)
	}
	if text, err := io.ReadAll(z); err != nil || !bytes.Equal(text, old.Body.Bytes()) {
		t.Errorf("the compressed file differs: %v", err)
	}
	if again := get("/static/console.js", "If-None-Match", old.Header().Get("ETag")); again.Code != http.StatusNotModified {
		t.Errorf("status %d", again.Code)
	}
}

func TestTemplatesNameExistingAssets(t *testing.T) {
	for _, m := range regexp.MustCompile(`\{\{(asset|icon) "([^"]+)"`).FindAllStringSubmatch(string(concatenate(templateFiles, "templates", "*.html")), -1) {
		if m[1] == "asset" && assets()[m[2]] == nil || m[1] == "icon" && !bytes.Contains(assets()["icons.svg"]().plain, []byte(`id="`+m[2]+`"`)) {
			t.Errorf("there is no %s %s", m[1], m[2])
		}
	}
}

func TestSharedScriptsAreTranslated(t *testing.T) {
	scripts := concatenate(staticFiles, "static", "console.js", "live.js", "table.js", "picker.js", "graphs.js", "threshold.js", "monitoring.js")
	for _, m := range regexp.MustCompile(`\bt\(\s*"([^"]+)"`).FindAllStringSubmatch(string(scripts), -1) {
		if !regexp.MustCompile(`[" ]` + regexp.QuoteMeta(m[1]) + `"?:`).Match(assets()["ja.js"]().plain) {
			t.Errorf("%q is not translated", m[1])
		}
	}
}

// Scripts that listen on the whole page choose their buttons by selector. Two with the same one would both act.
func TestOneScriptHandlesEachButton(t *testing.T) {
	var (
		handled  = regexp.MustCompile(`(?:(?:target|submitter)\??\.(?:closest|matches)(?:\?\.)?|takesOver)\("([^"]+)"(\)\??\.dataset)?`)
		name     = regexp.MustCompile(`\[data-[\w-]+|#[\w-]+`)
		handlers = map[string]string{}
	)
	files, _ := staticFiles.ReadDir("static")
	for _, file := range files {
		script := file.Name()
		for _, m := range handled.FindAllStringSubmatch(string(concatenate(staticFiles, "static", script)), -1) {
			names := name.FindAllString(m[1], -1)
			if readsData := m[2] != ""; readsData && names == nil {
				t.Errorf("%s acts on the data of any %q; name the attributes in the selector", script, m[1])
			}
			for _, n := range names {
				if other := handlers[n]; other != "" && other != script {
					t.Errorf("both %s and %s handle %s", other, script, n)
				}
				handlers[n] = script
			}
		}
	}
	if handlers["[data-pause"] == "" || handlers["#start"] == "" {
		t.Errorf("known handlers were not found in %v", handlers)
	}
}
