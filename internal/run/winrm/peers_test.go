package winrm

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/run/winrm/winrmtest"
	"github.com/futago/futago/internal/test/tier"
	"github.com/futago/futago/internal/text/wincmd"
)

// slowEcho outlasts an operation timeout of the simulator.
func slowEcho(p *winrmtest.Process) uint32 {
	time.Sleep(300 * time.Millisecond)
	fmt.Fprint(p.Stdout, p.Line)
	fmt.Fprint(p.Stderr, "oops")
	return 0xC0000005
}

func TestSimulatorWithPywinrm(t *testing.T) {
	tier.Lab(t)
	plain, secure := &winrmtest.Server{Run: slowEcho}, &winrmtest.Server{Run: slowEcho, TLS: true, Settings: map[string]string{"service/auth/Basic": "true"}}
	got := winrmtest.Pywinrm(t, `
http, https = sys.argv[1:]
for s in session(http, "ntlm"), session(https, "ntlm"), session(https, "basic"), \
        session(http, "ntlm", "wrong"), session(http, "ntlm", message_encryption="never"), session(http, "basic"):
    try:
        r = s.run_cmd("echo", ["<a>"])
        print(r.status_code, r.std_out.decode(), r.std_err.decode())
    except winrm.exceptions.InvalidCredentialsError:
        print("rejected")`, clientOf(t, plain.Start(t)).url(), clientOf(t, secure.Start(t)).url())
	if got != strings.Repeat("3221225477 echo <a> oops\n", 3)+strings.Repeat("rejected\n", 3) || plain.Shells()+secure.Shells() > 0 {
		t.Errorf("got %q", got)
	}
}

// acceptor talks to testdata/acceptor.py.
type acceptor struct {
	in  io.Writer
	out *json.Decoder
}

func (a acceptor) call(operation string, parts ...[]byte) (reply [2][]byte) {
	_ = json.NewEncoder(a.in).Encode(append([][]byte{[]byte(operation)}, parts...))
	_ = a.out.Decode(&reply) // an empty reply fails the request
	return reply
}

func (a acceptor) Wrap(message []byte) (signature, data []byte) {
	reply := a.call("wrap", message)
	return reply[0], reply[1]
}

func (a acceptor) Unwrap(signature, data []byte) []byte { return a.call("unwrap", signature, data)[0] }

func TestKerberosWithMIT(t *testing.T) {
	tier.Lab(t)
	if _, err := os.Stat("/usr/sbin/kadmin.local"); err != nil {
		t.Skip("needs krb5-admin-server and python3-gssapi")
	}
	dir, kdc := t.TempDir(), fmt.Sprintf("127.88.%d.%d:18088", rand.N(250), 1+rand.N(250))
	must(t, os.WriteFile(dir+"/conf", fmt.Appendf(nil, "[libdefaults]\ndefault_realm = LAB.TEST\ndns_lookup_kdc = false\ndns_canonicalize_hostname = false\n"+
		"[realms]\nLAB.TEST = {\ndatabase_name = %s/db\nkey_stash_file = %[1]s/stash\nkdc_listen = %s\nkdc_tcp_listen = %[2]s\n}\n", dir, kdc), 0o600))
	command := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
		cmd.Env, cmd.Stderr = []string{"KRB5_CONFIG=" + dir + "/conf", "KRB5_KDC_PROFILE=" + dir + "/conf", "KRB5_KTNAME=" + dir + "/keytab", "KRB5RCACHEDIR=" + dir}, t.Output()
		t.Cleanup(func() { _ = cmd.Wait() })
		return cmd
	}
	must(t, command("/usr/sbin/kdb5_util", "create", "-s", "-P", "master").Run())
	for _, query := range []string{
		"addprinc +requires_preauth -pw secret admin", "addprinc -randkey HTTP/win1.lab.test", "ktadd HTTP/win1.lab.test",
		"addprinc -randkey HTTP/iis.lab.test", "addprinc -randkey WSMAN/iis.lab.test", "ktadd WSMAN/iis.lab.test", "addprinc -allow_tix -pw secret locked",
	} {
		must(t, command(strings.Fields("/usr/sbin/kadmin.local "+query)...).Run())
	}
	must(t, command("/usr/sbin/krb5kdc", "-n").Start())
	python := command("/usr/bin/python3", "testdata/acceptor.py")
	in, _ := python.StdinPipe()
	out, _ := python.StdoutPipe()
	must(t, python.Start())
	for start := time.Now(); time.Since(start) < time.Minute; time.Sleep(20 * time.Millisecond) {
		if conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", kdc); err == nil {
			must(t, conn.Close())
			break
		}
	}
	a := acceptor{in, json.NewDecoder(out)}
	n := (&winrmtest.Server{Run: slowEcho, Kerberos: func(token []byte) ([]byte, winrmtest.Security) {
		if bytes.Contains(token, []byte("HTTP\x1b\x0ciis.lab.test")) { // the host lacks that key
			return nil, nil
		}
		return a.call("accept", token)[0], a
	}}).Start(t)
	n.HostNames, n.WinRM.Auth, n.WinRM.User, n.WinRM.KDC = []string{"other.lab.test"}, "kerberos", "admin@lab.test", kdc
	run := func() error {
		return clientOf(t, n).WithShell(t.Context(), func(s Shell) error {
			for size := range 16 { // every length of the last cipher block
				_, err := s.Client.Get(t.Context(), "X?Y="+strings.Repeat("z", size))
				must(t, err)
			}
			_, err := s.Output(t.Context(), "x", nil)
			return err
		})
	}
	wantError(t, run(), "WinRM credentials")
	n.WinRM.Password = "secret"
	wantError(t, run(), "setspn")
	n.HostNames[0] = "win1.lab.test"
	wantError(t, run(), "exit code 3221225477: oops")
	wantError(t, run(), "exit code 3221225477: oops") // with the cached ticket
	n.HostNames[0] = "iis.lab.test"
	wantError(t, run(), "exit code 3221225477: oops")
	n.WinRM.User = "locked@lab.test"
	wantError(t, run(), "is locked")
	n.WinRM.User = "admin@example.test"
	wantError(t, run(), "the domain's DNS name")
}

func TestUploadWithPowerShell(t *testing.T) {
	tier.Lab(t)
	pwsh := os.Getenv("FUTAGO_TEST_PWSH")
	if pwsh == "" {
		t.Skip("set FUTAGO_TEST_PWSH to the path of pwsh")
	}
	dir := t.TempDir()
	host := &winrmtest.Server{RealUploads: true, Run: func(p *winrmtest.Process) uint32 {
		must(t, wincmd.CheckLine(p.Line, nil))
		cmd := exec.CommandContext(t.Context(), pwsh, strings.Fields(p.Line)[1:]...)
		cmd.Env, cmd.Stdin, cmd.Stdout, cmd.Stderr = append(os.Environ(), "TEMP="+dir, "POWERSHELL_TELEMETRY_OPTOUT=1"), p.Stdin(), p.Stdout, p.Stderr
		_ = cmd.Run()
		return uint32(cmd.ProcessState.ExitCode())
	}}
	err := clientOf(t, host.Start(t)).WithShell(t.Context(), func(s Shell) error {
		const name = "it's [表] $x"
		for _, content := range [][]byte{nil, bytes.Repeat([]byte{0, 10, 255}, 100_000)} {
			must(t, s.Upload(t.Context(), name, bytes.NewReader(content)))
			if got, err := os.ReadFile(dir + "/" + name); err != nil || !bytes.Equal(got, content) {
				t.Errorf("%d of %d bytes: %v", len(got), len(content), err)
			}
		}
		return s.Upload(t.Context(), dir+"/none/x", strings.NewReader("x"))
	})
	wantError(t, err, "Could not find")
	if strings.Contains(err.Error(), "<Obj") {
		t.Errorf("CLIXML in %v", err)
	}
}
