package winrm

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/internal/text/wincmd"
)

// TestRealWindows checks what the simulator can only assume. It changes nothing on the host
// except for one file in %TEMP%, which it removes.
func TestRealWindows(t *testing.T) {
	path := os.Getenv("FUTAGO_TEST_WINRM")
	if path == "" {
		tier.Lacks(t, "a Windows host: set FUTAGO_TEST_WINRM to a file with its node; see docs/reference/tested.md")
	}
	doc, err := os.ReadFile(path)
	must(t, err)
	files, err := yamljson.Read[futago.Repository](doc)
	must(t, err)
	if len(files) == 0 || len(files[0].Nodes) != 1 {
		t.Fatal("the file must have exactly one node")
	}
	ctx, node := t.Context(), files[0].Nodes[0]
	c := clientOf(t, node)
	for _, f := range c.Check(ctx) {
		if !f.OK {
			t.Fatalf("%+v", f)
		}
	}
	config, err := c.Get(ctx, "winrm/config")
	if _, found := config.Get("Service.Auth.Basic"); !found {
		t.Errorf("configuration %v: %v", config, err)
	}
	if threads, err := c.Query(ctx, "", "SELECT Handle FROM Win32_Thread"); len(threads) <= pageSize {
		t.Errorf("%d threads: %v", len(threads), err)
	}

	const value = `a b & "c" %OS% ^ ! $x 'y' 表\`
	name, env, v := "futago-"+NewID()+".ps1", map[string]string{"FUTAGO_VAR_V": value}, wincmd.Reference("FUTAGO_VAR_V")
	const hex = `[BitConverter]::ToString([Text.Encoding]::UTF8.GetBytes(%s))`
	lines := []string{`powershell -ExecutionPolicy Bypass -File "%TEMP%\` + name + `" ` + v, `powershell -Command "` + fmt.Sprintf(hex, v) + `"`}
	for i := range lines {
		lines[i], err = wincmd.Bind(lines[i], env)
		must(t, err)
	}
	s, err := c.OpenShell(ctx, `C:\`, env)
	must(t, err)
	defer func() {
		_, err := s.Output(ctx, `del "%TEMP%\`+name+`"`, nil)
		must(t, s.Delete(ctx))
		must(t, err)
	}()
	must(t, s.Upload(ctx, name, strings.NewReader(strings.Repeat("# padding\r\n", 30_000)+fmt.Sprintf(hex, "$args[0]"))))
	for _, line := range lines {
		if out, err := s.Output(ctx, line, strings.NewReader("")); !strings.Contains(strings.ReplaceAll(string(out), "-", ""), fmt.Sprintf("%X", value)) {
			t.Errorf("%s: %q, %v", line, out, err)
		}
	}
	end, err := s.EventLogs().LastEvent(ctx, "System")
	must(t, err)
	if _, gap, err := s.EventLogs().EventsAfter(ctx, "System", end); err != nil || gap || end.Record == 0 {
		t.Errorf("event log at %v: gap %t, %v", end, gap, err)
	}

	// Another client takes over a command that outlasts an operation timeout.
	slow := Command{s, NewID()}
	must(t, slow.Start(ctx, "ping -n 25 127.0.0.1 >nul & exit -1073741819"))
	c.Close()
	slow.Shell.Client = clientOf(t, node)
	for code, done := uint32(0), false; !done; {
		if code, done, err = slow.Receive(ctx, io.Discard, io.Discard); err != nil || done && code != 0xC0000005 {
			t.Fatalf("exit code %d: %v", code, err)
		}
	}
	must(t, slow.Terminate(ctx))
}
