package providerspec

import (
	"flag"
	"os"
	"path/filepath"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the provider's generated files")

const module = "../../terraform/"

func TestGeneratedFilesAreCurrent(t *testing.T) {
	openAPI, err := os.ReadFile("../../../httpapi/testdata/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	list, err := Read(openAPI)
	if err != nil {
		t.Fatal(err)
	}
	files, err := Files(list)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range files {
		got, _ := os.ReadFile(module + name)
		if *update {
			if err := os.WriteFile(module+name, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		} else if string(got) != want {
			t.Errorf("%s is stale; run go test ./packaging/internal/providerspec -update", name)
		}
	}
	pages, _ := filepath.Glob(module + "docs/resources/*")
	if len(pages) != len(list) {
		t.Errorf("%d kinds have %d pages", len(list), len(pages))
	}
}
