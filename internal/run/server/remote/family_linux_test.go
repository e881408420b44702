package remote

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/futago/futago/internal/test/tier"
)

// stopScene stops a job whose children leave its session and environment, and ignore SIGTERM.
const stopScene = `
count() { grep -lsx "$1" /proc/[0-9]*/comm | while read -r f; do grep -s '^State:.[^Z]' "${f%comm}status"; done | wc -l; }
for name in child other sshd; do ln -s "$(command -v sleep)" $name; done
FUTAGO_RUN=r2 setsid ./other 60 &
other=$!
cat >command <<'END'
echo $$ >pid
setsid ./sshd 60 &
(trap '' TERM HUP; exec ./child 60) &
env -i setsid sh -c 'trap "" TERM; (./child 60 &); ./child 60; :' &
wait
END
FUTAGO_RUN=r setsid sh command &
until [ "$(count child)$(count sshd)$(count other)" = 311 ]; do sleep .1; done
FUTAGO_PID=$(cat pid) sh -c "$STOP" || exit
FUTAGO_PID=$other sh -c "$END" || exit
sh -c "$FAMILY members=$other:1:$other; collect; no_member" || echo a reused ID counts
echo "$(count child) $(count sshd) $(count other)"
`

func TestStopFinishesOnTheHost(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	isolated := func(script string) *exec.Cmd {
		return exec.CommandContext(t.Context(), "unshare", "-pf", "--mount-proc", "--kill-child", "timeout", "50", "sh", "-c", script)
	}
	if err := isolated("true").Run(); err != nil {
		t.Skip("needs a PID namespace:", err)
	}
	cmd := isolated(stopScene)
	cmd.Dir = t.TempDir()
	h := &sshHost{runName: "r", grace: time.Second}
	// With an hour of grace, the check itself kills nothing.
	cmd.Env = append(os.Environ(), "STOP="+h.stopLine(false), "FAMILY="+familyOf("r"), "END="+familyOf("r")+endLine(time.Hour))
	var stderr strings.Builder // a shell may report its killed child there
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil || string(out) != "0 1 1\n" {
		t.Errorf("got %q, %v; want no child, and the SSH server and the other run alive\n%s", out, err, &stderr)
	}
}
