package drbd

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/fact"
)

// dump has the format of drbdadm dump all.
const dump = `common {
    net {
        protocol           C;
    }
    handlers {
        fence-peer       "/bin/sh groups fence-peer";
    }
}

# defined at /nowhere/other.res:1
resource other {
    net {
        protocol           B;
    }
}

# resource data on alpha: not ignored, not stacked
# defined at /nowhere/data.res:9
resource data {
    on alpha {
        volume 0 {
            meta-disk        internal;
        }
    }
    net {
        timeout           30; # 1/10 seconds
    }
    disk {
        fencing          resource-and-stonith;
    }
}
`

const events = `exists resource name:data role:Primary suspended:user,fencing write-ordering:flush
exists connection name:data peer-node-id:0 conn-name:peer connection:Connected role:Secondary congested:no
exists device name:data volume:0 minor:3 disk:UpToDate size:1000 read:944 written:50 al-writes:6 lower-pending:2
exists peer-device name:data peer-node-id:0 conn-name:peer volume:0 replication:SyncSource peer-disk:Inconsistent out-of-sync:255
exists device name:other volume:0 minor:4 disk:Diskless
exists -
`

func TestCheckFiles(t *testing.T) {
	const option = "timeout           30"
	for _, c := range []struct{ old, next, want string }{
		{"", "", ""},
		{option, "allow-two-primaries  no", ""},
		{option, "protocol A", "/nowhere/data.res:9: change `protocol A;` to `protocol C;`"},
		{" C;", " A;", "global_common.conf:"},
		{option, "allow-two-primaries", "to `allow-two-primaries no;`"},
		{option, "after-sb-1pri discard-secondary", "to `after-sb-1pri disconnect;`"},
		{option, "on-io-error pass_on", "to `on-io-error detach;`"},
		{option, "become-primary-on alpha", "remove `become-primary-on alpha;`"},
		{option, "volume 1", "exactly one volume"},
		{"resource-and-stonith", "resource-only", "to `fencing resource-and-stonith;`"},
		{"fencing ", "other ", "add `fencing resource-and-stonith;`"},
		{"/bin/sh", "/nowhere/futago", "change `fence-peer"},
		{`fence-peer"`, `fence-peer || exit 4"`, "change `fence-peer"},
	} {
		got := fact.Text(checkFiles(strings.Replace(dump, c.old, c.next, 1), "data"))
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", c.next, got, c.want)
		}
	}
}

func TestCheckKernel(t *testing.T) {
	unfenced := strings.Replace(dump, "fencing", "other", 1)
	diskless := strings.Replace(unfenced, "meta-disk", "other", 1)
	for show, safe := range map[string]bool{dump: true, unfenced: false, diskless: true, strings.Replace(dump, "timeout", "protocol", 1): false} {
		got := checkKernel(show, "data")
		if (got == nil) != safe {
			t.Errorf("got %q, want safe = %v for\n%s", fact.Text(got), safe, show)
		}
	}
}

func TestParseState(t *testing.T) {
	want := State{
		Minor: "3", Written: 50, Completed: 1000, Pending: 2,
		Resource: "data", Role: "Primary", Disk: "UpToDate", PeerDisk: "Inconsistent",
		Connection: "Connected", Replication: "SyncSource", Percent: 74, Suspended: true,
	}
	got := parseState("data", events)
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	verified := strings.Replace(events, "SyncSource peer-disk:Inconsistent", "Established peer-disk:UpToDate", 1)
	got = parseState("data", verified)
	if got.DiffersKiB != 255 {
		t.Errorf("got %+v, want 255 KiB that differ", got)
	}
}

func FuzzParse(f *testing.F) {
	f.Add(dump)
	f.Add(events)
	f.Fuzz(func(t *testing.T, text string) {
		checkKernel(text, "data")
		s := parseState("data", text)
		if s.Percent < 0 || s.Percent > 100 || s.Minor == "" && s.Role != "" {
			t.Errorf("got %+v, want a percentage, and a role only with a device", s)
		}
	})
}
