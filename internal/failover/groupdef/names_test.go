package groupdef_test

import (
	"slices"
	"testing"

	"github.com/futago/futago/internal/fact/groupfact"
	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

func TestNamesOfWhatGroupsOwn(t *testing.T) {
	g, err := yamljson.ReadOne[futago.Group]([]byte(`resources:
- {name: a, unit: {unit: smbd.service}}
- {name: b, mount: {device: /dev/sdb, path: /srv/b/}}
- {name: c, ocf: {agent: "heartbeat:Filesystem", params: {directory: /srv/a}}}
- {name: d, ocf: {agent: "heartbeat:exportfs", params: {directory: /home}}}`))
	if err != nil {
		t.Fatal(err)
	}
	twice := []futago.Group{g, g}
	units, mounts := groupdef.NamesOf(groupfact.OwnedUnit, twice), groupdef.NamesOf(groupfact.OwnedMountPoint, twice)
	if !slices.Equal(units, []string{"smbd"}) || !slices.Equal(mounts, []string{"/srv/a", "/srv/b"}) {
		t.Errorf("got the units %q and the mount points %q", units, mounts)
	}
}
