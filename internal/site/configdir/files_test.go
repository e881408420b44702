package configdir

import (
	"maps"
	"os"
	"path/filepath"
	"testing"
)

func TestBlankFiles(t *testing.T) {
	for text, want := range map[string]bool{
		"":                     true,
		"# none\n---\n":        true,
		"null\n":               true,
		"--- ~\r\n":            true,
		"[]\n":                 false,
		"null\n---\nname: a\n": false,
		"name: null\n":         false,
	} {
		blank := blankFiles(map[string][]source{"routes.yaml": {{name: "routes.yaml", text: []byte(text)}}})
		if (len(blank) > 0) != want {
			t.Errorf("%q: got %v", text, blank)
		}
	}
}

func TestEmptyFolders(t *testing.T) {
	dir := writeSite(t, "monitors/web.yaml", "[]", "rules/later/.gitkeep", "")
	for _, folder := range []string{"monitors/team", "rules/.git/refs", "notes"} {
		if err := os.MkdirAll(filepath.Join(dir, folder), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if got := emptyFolders(dir); !maps.Equal(got, map[string]string{"monitors.yaml": "monitors/team"}) {
		t.Errorf("got %v", got)
	}
}
