package upgrade

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/integration/internal/release"
	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/test/tier"
)

// withNewField builds the working tree with one more field in silences, added the way
// that CONTRIBUTING.md describes.
func withNewField(t *testing.T) string {
	const file, start = "internal/alert/config.go", "type Silence struct {"
	const field = "\nTicket string `json:\"ticket,omitzero\" since:\"9\" doc:\"A change ticket.\"`"
	s := &site{t: t, dir: t.TempDir()}
	source, err := os.ReadFile(filepath.Join(release.Root(t), file))
	s.must(err)
	if !strings.Contains(string(source), start) {
		t.Fatalf("%s lacks %q", file, start)
	}
	s.write("edited.go", strings.Replace(string(source), start, start+field, 1))
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": {file: s.path("edited.go")}})
	s.must(err)
	s.write("overlay.json", string(overlay))
	return release.Build(t, release.Root(t), "futago", "", "-overlay="+s.path("overlay.json"))
}

// An older manager would ignore a new field of a declared kind, so the field is refused
// through the standby and the leader until that manager is upgraded.
func TestNewField(t *testing.T) {
	tier.Lab(t)
	old, current := release.Build(t, release.Latest.Source(t), "futago", ""), withNewField(t)
	s := newSite(t, old)
	s.write("calendar.yaml", "{name: always, time_zone: UTC, rules: [{}]}")
	s.write("plain.yaml", "{name: plain, alerts: ['*'], calendar: always}")
	s.write("gated.yaml", "{name: gated, alerts: ['*'], calendar: always, ticket: CHG-4711}")
	s.run(old, "calendar set calendar.yaml --dir a")
	s.restart("b", current)
	for _, leader := range []string{"a", "b"} {
		s.must(s.healthy())
		s.lead(leader, current)
		_, err := s.try(current, "silence set gated.yaml --dir b")
		s.wantFault(err, "needs cluster version 9, and manager a supports only version 8; upgrade manager a")
		s.run(current, "silence set plain.yaml --dir b")
	}
	if list := s.until("plain", old, "silences --dir a"); strings.Contains(list, "gated") {
		t.Errorf("a refused silence is stored:\n%s", list)
	}
	s.wantVersion(clusterversion.V8)

	s.restart("a", current)
	s.await("b", raised)
	s.must(s.healthy())
	s.run(current, "silence set gated.yaml --dir b")
	s.until("CHG-4711", current, "silences -o json --dir a")
}
