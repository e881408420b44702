package hostchecks

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/monitoringtest"
	"github.com/futago/futago/internal/test/tier"
)

func expectAll(t *testing.T, cases map[string]string) {
	t.Helper()
	for fields, want := range cases {
		m := monitoringtest.Parse(t, fields)
		monitoringtest.Expect(t, m, New(&m.Check, "", m.Thresholds).RunOnce(t.Context(), m.TimeLimit()), want)
	}
}

func TestResources(t *testing.T) {
	t.Parallel()
	seconds := fmt.Sprint("600.", os.Getpid())
	for range 2 {
		cmd := exec.CommandContext(t.Context(), "sleep", seconds)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Wait() })
	}
	m := monitoringtest.Parse(t, "process: {name: sleep, pattern: '"+seconds+"$'}")
	monitoringtest.Await(t, `^\[count=2\]$`, func() string { return fmt.Sprint(New(&m.Check, "", m.Thresholds)(t.Context())[0].Values) })
	expectAll(t, map[string]string{
		"cpu: {}": `^ok used_percent=\d.* load_per_cpu=\d`, "memory: {}": `^ok used_percent=\S+ available_bytes=\d{7}`,
		"disk: {}": `^/ ok used_percent=\S+ free_bytes=\d`, "disk: {path: /absent}": `^/absent unknown`, "network: {}": `(?m)^lo ok in_bps=\d`,
		"process: {name: absent}": `^critical count=0`, "process: {name: absent}, thresholds: {count: {warning: 0}}": `^ok count=0`,
	})
}

func TestCommands(t *testing.T) {
	t.Parallel()
	expectAll(t, map[string]string{
		`command: {run: [printf, "OK | 'a ''b'=1,5s;2;3 u=U\nmore\nend | c=-2e1%%\nd=4c"]}`:                                     `^ok a 'b=1.5 c=-20 d=4 OK\nmore\nend$`,
		`command: {run: [echo, "$(id); x"]}`:                                                                                    `^ok +\$\(id\); x$`,
		`command: {run: [sh, -c, "echo $V >&2; exit 9"], env: {V: hi}}`:                                                         `^unknown +exit code 9: hi$`,
		`command: {run: [printf, '\203|\201[\203g\217\341\212Q | \203f\203B\203X\203N=7MB']}, thresholds: {ディスク: {warning: 5}}`: `^warning ディスク=7 ディスク is 7 MB \(above 5 MB\); ポート障害$`,
		`command: {run: [printf, '\377\376O\0K\0|\0a\0=\0001\0']}`:                                                              `^ok a=1 OK$`,

		`command: {run: [/absent]}`:                                   `^unknown .*no such file`,
		`command: {run: [printf, "a,b,1\r\n\nc, 2"], format: values}`: `^a,b ok value=1\nc ok value=2$`,
		`command: {run: [printf, "a,1\nb,NaN"], format: values}`:      `^a ok value=1\nb unknown +line 2`,
		`command: {run: ["true"], format: values}`:                    `^unknown .*no values`,
		`command: {run: ["false"], format: values}`:                   `^critical .*exited with 1`,
		`command: {run: [seq, "100000"], format: values}`:             `^unknown .*more than`,
		`command: {run: [echo, "a,5"], format: values, delta: true}`:  `^a ok value=0$`,
	})
}

func TestTimeoutKillsChildren(t *testing.T) {
	t.Parallel()
	sleep := fmt.Sprint("sleep 601.", os.Getpid())
	m := monitoringtest.Parse(t, `command: {run: [sh, -c, "`+sleep+` & wait"]}`)
	monitoringtest.Expect(t, m, New(&m.Check, "", m.Thresholds).Run(t.Context(), 200*time.Millisecond), "^critical .*timed out")
	count := New(&monitoring.Check{Process: &monitoring.Process{Pattern: monitoring.Pattern(sleep)}}, "", nil)
	monitoringtest.Await(t, "count=0", func() string { return fmt.Sprint(count(t.Context())[0].Values) })
}

func TestMonitoringPlugins(t *testing.T) {
	tier.Lab(t)
	const run = "command: {user: nobody, run: [/usr/lib/nagios/plugins/check_"
	expectAll(t, map[string]string{
		run + `dummy, "1", slow]}`: `^warning +WARNING: slow$`, run + `dummy, "2"]}`: `^critical`, run + `dummy, "3"]}`: `^unknown`,
		run + `load, -w, "999", -c, "999"]}`:                                      `^ok load1=\S+ load5=\S+ load15=\d`,
		run + `disk, -w, "0", -c, "0", -p, /]}, thresholds: {"/": {warning: -1}}`: `^warning /=\d+ .*DISK OK`,
		"command: {user: nobody, run: [id, -un]}":                                 `^ok +nobody$`,
	})
}

func TestPluginOutlastsTheSameTimeout(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	silent, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	_, port, _ := net.SplitHostPort(silent.Addr().String())
	expectAll(t, map[string]string{`command: {run: [/usr/lib/nagios/plugins/check_http, -H, 127.0.0.1, -p, "` + port + `"]}`: `^critical +CRITICAL - Socket timeout`})
}

func FuzzFormats(f *testing.F) {
	f.Add("OK | 'a b'=1e999s;2 c=3\nx | d=4", uint8(0))
	f.Add("a,1\nb,2", uint8(7))
	f.Fuzz(func(t *testing.T, text string, code uint8) {
		r, _ := parseValues(text)
		item := parseNagios(output{stdout: text, code: int(code)})
		if _, err := json.Marshal(append(r, item)); err != nil || (item.Outcome == "") != (code == 0) {
			t.Errorf("%+v: %v", item, err)
		}
	})
}

func TestThresholdOnBothSides(t *testing.T) {
	t.Parallel()
	cases := map[string]string{}
	for values, want := range map[string]string{
		"n=49": `^critical .*below 50`, "n=50": `^warning`, "n=199": `^warning`, "n=200": `^ok`, "n=4999": `^ok`,
		"n=5000": `^critical .*at or above 5000`, "n=300 n=10": `^critical`,
	} {
		cases[`command: {run: [echo, "OK|`+values+`"]}, thresholds: {n: {critical: 5000, inclusive: true, low: {warning: 200, critical: 50}}}`] = want
	}
	expectAll(t, cases)
}

func TestDiskIO(t *testing.T) {
	proc := t.TempDir()
	t.Setenv("HOST_PROC", proc)
	m := monitoringtest.Parse(t, "disk_io: {}")
	check := New(&m.Check, "", m.Thresholds)
	for n, want := range []string{`^sda unknown`, `^sda ok reads_per_second=[1-9]\S* writes_per_second=0 read_bytes_per_second=[1-9]\S* write_bytes_per_second=0 busy_percent=100$`} {
		stats := fmt.Sprintf("7 0 loop0 1 0 1 0 1 0 1 0 0 1 1\n8 0 sda %[1]d 0 %[1]d 0 5 0 5 0 0 %[1]d 0\n", n*1000000)
		if err := os.WriteFile(proc+"/diskstats", []byte(stats), 0o600); err != nil {
			t.Fatal(err)
		}
		monitoringtest.Expect(t, m, check(t.Context()), want)
	}
}
