package services

import (
	"encoding/json"
	"io/fs"
	"testing"
	"testing/fstest"
)

func host() fstest.MapFS {
	text := func(s string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(s)} }
	socket := func(inode string) *fstest.MapFile {
		return &fstest.MapFile{Data: []byte("socket:[" + inode + "]"), Mode: fs.ModeSymlink}
	}
	row := func(address, state, inode string) string {
		return "0: " + address + " 0:0 " + state + " 0:0 0:0 0 0 0 " + inode + " 1\n"
	}
	return fstest.MapFS{
		"proc/net/tcp": text("heading\n" + row("0100007F:1538", "0A", "11") + row("00000000:0050", "0A", "12") + row("0502000A:0CEA", "0A", "13") +
			row("0100007F:9999", "01", "14")),
		"proc/net/tcp6": text("heading\n" + row("00000000000000000000000001000000:1538", "0A", "15") + row("00000000000000000000000001000000:18EB", "0A", "16")),
		"proc/net/unix": text("heading\n0: 2 0 00010000 0001 01 17 /run/pg.sock\n0: 2 0 00010000 0001 01 18 /in/a/container\n0: 2 0 00000000 0001 03 19 /run/pg.sock\n"),
		"run/pg.sock":   text(""),
		"proc/1/comm":   text("systemd\n"), "proc/1/fd/3": socket("12"),
		"proc/20/comm": text("postgres\n"), "proc/20/fd/3": socket("11"), "proc/20/fd/4": socket("15"), "proc/20/fd/5": socket("17"), "proc/20/fd/6": socket("18"),
		"proc/20/cgroup": text("1:cpu:/\n0::/system.slice/system-postgresql.slice/postgresql@15-main.service\n"),
		"proc/30/comm":   text("nginx\n"), "proc/30/fd/3": socket("12"), "proc/30/cgroup": text("0::/user.slice/user-0.slice/user@0.service/app.slice/web.service\n"),
	}
}

func TestFind(t *testing.T) {
	found, err := Find(t.Context(), host())
	got, _ := json.Marshal(found)
	const want = `[{"program":"","ports":[3306,6379],"local_only":[6379]},{"program":"nginx","ports":[80]},` +
		`{"program":"postgres","unit":"postgresql@15-main.service","ports":[5432],"local_only":[5432],"sockets":["/run/pg.sock"]}]`
	if err != nil || string(got) != want {
		t.Errorf("got %s, %v\nwant %s", got, err, want)
	}
}

func TestAddress(t *testing.T) {
	for port, want := range map[uint16]string{5432: "127.0.0.1", 80: "127.0.0.1", 3306: "10.0.2.5", 6379: "::1", 1: "127.0.0.1"} {
		if got := Address(host(), port).String(); got != want {
			t.Errorf("port %d is at %s, want %s", port, got, want)
		}
	}
}

func FuzzParseAddress(f *testing.F) {
	f.Add("0100007F:1538")
	f.Fuzz(func(t *testing.T, text string) {
		if address, valid := parseAddress(text); valid != address.IsValid() {
			t.Errorf("%q gives %v, %v", text, address, valid)
		}
	})
}
