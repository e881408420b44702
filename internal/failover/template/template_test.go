package template_test

import (
	"net/netip"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/futago/futago/internal/failover/template"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/test/tier"
)

var kinds = []template.Kind{template.Samba, template.NFS, template.Ganesha}

// read returns the group that a template defines.
func read(t *testing.T, k template.Kind, v template.Values) futago.Group {
	t.Helper()
	text, err := template.Write(k, v)
	if err != nil {
		t.Fatal(err)
	}
	g, err := yamljson.ReadOne[futago.Group](text)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return g
}

// Each template is a group that can be set as it is.
func TestWrite(t *testing.T) {
	for _, k := range kinds {
		for name, v := range map[string]template.Values{
			"examples": {},
			"device":   {Name: "plant-1.files", Device: "/dev/disk/by-uuid/1-2", Directory: "/srv/a/", Share: "plans", User: "root"},
			"by path":  {Device: "/dev/disk/by-path/ip-192.0.2.9:3260-iscsi-iqn.2027-01.example:files-lun-1"},
			"IPv6":     {Address: netip.MustParsePrefix("fd77::100/64")},
		} {
			g := read(t, k, v)
			if err := g.Validate(); err != nil {
				t.Errorf("%s, %s: %v", k, name, err)
			}
			if want := v.Settled(); g.Name != want.Name {
				t.Errorf("%s, %s: name %q, want %q", k, name, g.Name, want.Name)
			}
			last := g.Resources[slices.IndexFunc(g.Resources, func(r futago.GroupResource) bool { return r.Address != nil })]
			if last.Address.Address != v.Settled().Address {
				t.Errorf("%s, %s: address %s, want %s", k, name, last.Address.Address, v.Settled().Address)
			}
			if mounts := slices.ContainsFunc(g.Resources, func(r futago.GroupResource) bool { return r.Mount != nil }); mounts != (v.Device != "") {
				t.Errorf("%s, %s: a disk is mounted: %t", k, name, mounts)
			}
			onlyAlerts := func(m futago.GroupMonitor) bool {
				return m.Disk != nil && m.Disk.MinFree > 0 && m.Restarts == 0 && m.Moves != nil && *m.Moves == 0
			}
			if v.Device != "" && !slices.ContainsFunc(g.Monitors, onlyAlerts) {
				t.Errorf("%s, %s: want a monitor of the disk that only alerts", k, name)
			}
		}
	}
}

func TestWriteMirror_DiskOfEachHost(t *testing.T) {
	const first, second = "/dev/disk/by-path/pci-0000:00:10.0-scsi-0:0:1:0", "/dev/disk/by-id/wwn-0x5000"
	write := func(device string) (string, error) {
		text, err := template.WriteMirror(template.Values{Device: device}, []string{"alpha=10.0.0.1", "beta=10.0.0.2"})
		return strings.Join(strings.Fields(string(text)), " "), err
	}
	for device, beta := range map[string]string{first: first, first + "," + second: second} {
		got, err := write(device)
		for _, want := range []string{`on alpha { disk "` + first + `";`, `on beta { disk "` + beta + `";`, "verify-alg", "ko-count"} {
			if err != nil || !strings.Contains(got, want) {
				t.Errorf("got %q and %v, want %q", got, err, want)
			}
		}
	}
	for _, device := range []string{"", first + ",", first + ",sdb", "/a,/b,/c", `/a";`} {
		if _, err := write(device); futago.CodeOf(err) != futago.CodeInvalid {
			t.Errorf("%q: got %v, want a refusal", device, err)
		}
	}
}

func TestWrite_Refuses(t *testing.T) {
	for name, try := range map[string]func() error{
		"kind":      func() error { _, err := template.Write("ftp", template.Values{}); return err },
		"quotes":    func() error { _, err := template.Write(template.Samba, template.Values{Share: "it's"}); return err },
		"blank":     func() error { _, err := template.Write(template.NFS, template.Values{Directory: "/a b"}); return err },
		"directory": func() error { _, err := template.Write(template.NFS, template.Values{Directory: "a"}); return err },
	} {
		if err := try(); futago.CodeOf(err) != futago.CodeInvalid && futago.CodeOf(err) != futago.CodeNotFound {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The scripts are right for every shell that Debian may have as /bin/sh.
func TestScripts(t *testing.T) {
	tier.Lab(t)
	shellcheck, err := exec.LookPath("shellcheck")
	if err != nil {
		t.Skipf("%v; integration/deps.sh installs it", err)
	}
	for _, k := range kinds {
		for _, r := range read(t, k, template.Values{Device: "/dev/sdb1"}).Resources {
			if r.Exec == nil {
				continue
			}
			for _, script := range []string{r.Exec.Start, r.Exec.Stop} {
				cmd := exec.CommandContext(t.Context(), shellcheck, "--shell=dash", "--enable=all", "--exclude=SC2250,SC2292,SC2312", "-")
				cmd.Stdin = strings.NewReader(script + "\n")
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Errorf("%s, resource %s: %v\n%s", k, r.Name, err, out)
				}
			}
		}
	}
}
