package zone

import (
	"encoding/json"
	"flag"
	"io/fs"
	"os"
	"testing"
	"testing/fstest"
	"time"

	"github.com/futago/futago/internal/resource/tzdata"
)

var from = flag.String("from", "", "replace zoneinfo.zip with the zones in this directory")

func TestBuiltInRelease(t *testing.T) {
	if *from != "" {
		r, err := tzdata.Pack(os.DirFS(*from))
		archive = r.Zones
		if err != nil || os.WriteFile("zoneinfo.zip", archive, 0o644) != nil {
			t.Fatal("cannot replace zoneinfo.zip: ", err)
		}
	}
	all, err := files()
	if err != nil || all.Comment != tzdata.BuiltIn {
		t.Fatalf("tzdata.BuiltIn is not the version of zoneinfo.zip: %v", err)
	}
	nine := func(name string) int {
		z, err := Load(name)
		if err != nil {
			t.Fatal(err)
		}
		return time.Date(2027, 1, 4, 9, 0, 0, 0, z).UTC().Hour()
	}
	if got := nine("America/Vancouver"); got != 16 {
		t.Errorf("09:00 in Vancouver is %d:00 UTC", got)
	}

	defer tzdata.Use(nil)
	utc, _ := fs.ReadFile(all, "UTC")
	for version, want := range map[string]int{"2099a": 9, "2020a": 0} {
		r, err := tzdata.Pack(fstest.MapFS{"tzdata.zi": {Data: []byte("# version " + version + "\nZ Asia/Tokyo\n")}, "Asia/Tokyo": {Data: utc}})
		stored, _ := json.Marshal(r)
		tzdata.Use(stored)
		if err != nil || nine("Asia/Tokyo") != want || nine("Europe/Paris") != 8 {
			t.Errorf("with %s, 09:00 in Tokyo is %d:00 UTC, %v", version, nine("Asia/Tokyo"), err)
		}
	}
}
