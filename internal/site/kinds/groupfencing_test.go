package kinds_test

import (
	"testing"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/replica/record/recordtest"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
)

func TestSharedDiskOnVirtualHostsNeedsFencing(t *testing.T) {
	const disk = "{name: disk, mount: {device: /dev/sdb1, path: /srv}}"
	both := []futago.MemberID{futago.MemberA, futago.MemberB}
	for name, c := range map[string]struct {
		fields              string
		virtual, fenced     []futago.MemberID
		isStored, isRefused bool
	}{
		"a disk":         {fields: "resources: [" + disk + "]", virtual: both, isRefused: true},
		"a guest":        {fields: "resources: [{name: vm, vm: {domain: web1}}]", virtual: both, isRefused: true},
		"one device":     {fields: "resources: [" + disk + "]", virtual: both, fenced: both[:1], isRefused: true},
		"both devices":   {fields: "resources: [" + disk + "]", virtual: both, fenced: both},
		"physical hosts": {fields: "resources: [" + disk + "]"},
		"accepted":       {fields: "unfenced: true, resources: [" + disk + "]", virtual: both},
		"a mirror":       {fields: "resources: [{name: mirror, drbd: {resource: data}}, " + disk + "]", virtual: both},
		"a share":        {fields: "resources: [{name: share, mount: {device: 'nas:/data', path: /srv}}]", virtual: both},
		"stored":         {fields: "resources: [" + disk + "]", virtual: both, isStored: true},
	} {
		g, err := yamljson.ReadOne[futago.Group]([]byte("{name: g, " + c.fields + "}"))
		var log recordtest.Memory
		b := record.Batch{Sequence: record.Configuration}
		for _, host := range c.fenced {
			err = fence.Devices.Records().Put(&b, string(host), fence.Device{Name: string(host), Host: string(host)})
		}
		if c.isStored {
			err = kinds.Groups.Records().Put(&b, g.Name, g)
		}
		if err == nil && len(b.Writes) > 0 {
			err = log.Write(t.Context(), b)
		}
		if err != nil {
			t.Fatal(err)
		}
		if err := kinds.CheckFenced(t.Context(), &log, new(resource.Request), []futago.Group{g}, c.virtual); (err != nil) != c.isRefused {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
