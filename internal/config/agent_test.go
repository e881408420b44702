package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/pelletier/go-toml/v2"

	"github.com/futago/futago/internal/futago"
)

func TestLoadAgent(t *testing.T) {
	load := func(text string) (Agent, error) {
		path := filepath.Join(t.TempDir(), "agent.toml")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return LoadAgent(path)
	}
	b, err := toml.Marshal(DefaultAgent())
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{string(b), ""} {
		if got, err := load(text); err != nil || !cmp.Equal(got, DefaultAgent()) {
			t.Errorf("%v\n%s", err, cmp.Diff(DefaultAgent(), got))
		}
	}
	if got, err := load("data_dir = \"data\""); err != nil || !filepath.IsAbs(got.DataDir) {
		t.Errorf("%q, %v", got.DataDir, err)
	}
	for text, want := range map[string]string{
		"manager = []":                        `unknown key "manager"; correct or remove it; futago agent run --help`,
		"managers = [\"host\"]":               `"host" is not host:port`,
		"managers = [\":7700\"]":              `":7700" is not host:port`,
		"proxy = \"host:3128\"":               "proxy is not a valid URL",
		"data_dir = \"\"":                     "data_dir is empty",
		"hold = \"16m\"":                      "use 0s to 15m",
		"interval = \"0s\"":                   "use 1s to 1h",
		"[runs]\nmost = 0":                    "use 1 to 10000",
		"[runs]\nkeep_tail = \"1MiB\"":        "use up to 64KiB",
		"[runs]\nkeep_files = \"2GiB\"":       "use up to 1GiB",
		"facilities = [\"A\"]\nhost_name = 5": "line 2",
	} {
		if _, err := load(text); futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want %q in: %v", text, want, err)
		}
	}
	if _, err := LoadAgent("/no/where"); futago.CodeOf(err) != futago.CodeNotFound || !strings.Contains(err.Error(), "futago agent enrol") {
		t.Error(err)
	}
}
