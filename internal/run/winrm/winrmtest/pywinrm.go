package winrmtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// legacyProvider enables MD4, which Debian's python3-ntlm-auth takes from OpenSSL.
const legacyProvider = "openssl_conf = init\n[init]\nproviders = providers\n[providers]\ndefault = on\nlegacy = on\n[on]\nactivate = 1\n"

// Pywinrm runs a Python program that has session(url, transport), and returns its output.
func Pywinrm(tb testing.TB, program string, args ...string) string {
	tb.Helper()
	if _, err := os.Stat("/usr/lib/python3/dist-packages/winrm"); err != nil {
		tb.Skip("needs python3-winrm")
	}
	config := filepath.Join(tb.TempDir(), "openssl.cnf")
	if err := os.WriteFile(config, []byte(legacyProvider), 0o600); err != nil {
		tb.Fatal(err)
	}
	cmd := exec.CommandContext(tb.Context(), "/usr/bin/python3", append([]string{"-Wignore", "-c", `import sys, time, winrm
def session(url, transport, password="` + Password + `", **options):
    return winrm.Session(url, ("` + User + `", password), transport=transport, server_cert_validation="ignore", **options)
` + program}, args...)...)
	cmd.Env, cmd.Stderr = []string{"OPENSSL_CONF=" + config}, tb.Output()
	out, err := cmd.Output()
	if err != nil {
		tb.Fatal(err)
	}
	return string(out)
}
