package groupdef

import (
	"encoding/json"
	"testing"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

func TestDuplicates(t *testing.T) {
	mount := func(device, path string) string { return `"mount":{"device":"` + device + `","path":"` + path + `"}` }
	const nginx, overlapping = `"unit":{"unit":"nginx"}`, `"may_overlap":true,"unit":{"unit":"nginx.service"}`
	for _, c := range []struct{ first, second, place, want string }{
		{mount("/dev/sdb1", "/a"), mount("/dev/sdb1", "/b"), "", "the device /dev/sdb1"},
		{mount("UUID=12", "/a"), mount("/dev/disk/by-uuid/12", "/b"), "", "the device /dev/disk/by-uuid/12"},
		{mount("/dev/my-vg/data", "/a"), mount("/dev/mapper/my--vg-data", "/b"), "", "the device /dev/mapper/my--vg-data"},
		{mount("data", "/a/"), mount("other", "/a"), "", "the mount point /a"},
		{mount("tmpfs", "/a"), mount("tmpfs", "/b"), "", ""},
		{mount("nas:/x", "/a"), mount("nas:/x", "/b"), "", ""},
		{mount("/dev/sdb1", "/a"), `"ocf":{"agent":"heartbeat:Filesystem","params":{"device":"/dev/sdb1"}}`, "", "the device /dev/sdb1"},
		{`"address":{"address":"192.0.2.1/24"}`, `"address":{"address":"192.0.2.1/32"}`, "", "the address 192.0.2.1"},
		{`"address":{"address":"192.0.2.1/24"}`, `"ocf":{"agent":"heartbeat:IPaddr2","params":{"ip":"192.0.2.1"}}`, "", "the address 192.0.2.1"},
		{`"vm":{"domain":"x"}`, `"vm":{"domain":"x"}`, "", "the virtual machine x"},
		{nginx, overlapping, "", "the unit nginx"},
		{overlapping, overlapping, "", ""},
		{nginx, nginx, `"hosts":["a"],`, "the unit nginx"},
		{nginx, nginx, `"hosts":["b"],`, ""},
		{nginx, nginx, `"pair":"web",`, ""},
	} {
		var all []futago.Group
		text := `[{"name":"x","hosts":["a"],"resources":[{` + c.first + `}]},{"name":"y",` + c.place + `"resources":[{` + c.second + `}]}]`
		if err := json.Unmarshal([]byte(text), &all); err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, d := range Duplicates(all) {
			got += fact.Text(d.Thing.Fact())
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", text, got, c.want)
		}
	}
}
