package fence

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
)

func TestValidate(t *testing.T) {
	for want, change := range map[string]func(*Device){
		"": func(d *Device) {
			d.Params = map[string]string{"identity_file": "/k", "password_script": "/p", "tenantId": "1"}
		},
		"must be a, b or a node of a pair": func(d *Device) { d.Host = "w" },
		"without a directory":              func(d *Device) { d.Agent = "fence_../../bin/true" },
		"does not confirm":                 func(d *Device) { d.Agent = "fence_scsi" },
		"must be one line":                 func(d *Device) { d.Password = "x\naction=on" },
		"take for a command":               func(d *Device) { d.Plug = "vm; reboot" },
		"belongs only":                     func(d *Device) { d.Params = map[string]string{"secret_key": "x"} },
		"the field password":               func(d *Device) { d.Params = map[string]string{"passwd": "x"} },
		"a host that still":                func(d *Device) { d.Secrets = map[string]resource.Secret{"missing_as_off": "1"} },
		"not a parameter's":                func(d *Device) { d.Params = map[string]string{"missing-as-off": "1"} },
		"setting of Pacemaker":             func(d *Device) { d.Params = map[string]string{"pcmk_host_list": "a"} },
	} {
		d := Device{Name: "d", Host: "a", Agent: "fence_virsh"}
		change(&d)
		if err := d.validate(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	if distinct([]Device{{Host: "a", Plug: "vm"}, {Host: "b", Plug: "vm"}}) == nil {
		t.Error("one machine was accepted for both hosts")
	}
}

func TestCall(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	for _, c := range []struct {
		script string
		action Action
		want   Result
		err    string
	}{
		{`test $# = 0 && test "$(cat)" = "$(printf 'ip=bmc\npassword="hunter22 "\naction=off')"`, PowerOff, Result{}, ""},
		{"echo Success: Powered OFF", PowerOff, Result{Off: true}, ""},
		{"echo Status: ON", Query, Result{}, ""},
		{"echo Status: OFF; exit 2", Query, Result{Off: true}, ""},
		{"echo bad arguments; exit 2", Query, Result{}, "bad arguments"},
		{"echo Status: OFF; exit 2", PowerOff, Result{}, "Status: OFF"},
		{"echo WARNING: Parse error: Ignoring x >&2", Query, Result{Warning: "Ignoring x"}, ""},
		{`echo "2026 ERROR: $(grep password)"; echo "Please use '-h'"; exit 1`, Query, Result{}, `status: password="` + futago.Masked},
		{"sleep 600", PowerOff, Result{}, "did not finish within 1s"},
	} {
		if err := os.WriteFile(filepath.Join(dir, "fence_test"), []byte("#!/bin/sh\n"+c.script), 0o700); err != nil {
			t.Fatal(err)
		}
		d := Device{Agent: "fence_test", Address: "bmc", Password: "hunter22 "}
		if strings.HasPrefix(c.script, "sleep") {
			d.Timeout = futago.Duration(time.Second)
		}
		got, err := Call(t.Context(), d, c.action)
		if got != c.want || (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
			t.Errorf("%s: got %+v, %v", c.script, got, err)
		}
	}
	if _, err := Call(t.Context(), Device{Agent: "fence_absent"}, Query); err == nil || !strings.Contains(err.Error(), "not installed") {
		t.Error(err)
	}
}
