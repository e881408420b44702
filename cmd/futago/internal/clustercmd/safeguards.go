package clustercmd

import (
	"fmt"
	"net/http"
	"time"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
)

// SafeguardCmds release what the managers hold back after a clock jump or repeated crashes.
type SafeguardCmds struct {
	Clock struct {
		Confirm confirmClockCmd `cmd:"" help:"Declare that a manager's clock is right. Retention then deletes whatever is too old by it."`
	} `cmd:"" help:"The time that the managers act on."`
	SafeMode struct {
		End endSafeModeCmd `cmd:"" help:"Run the suspended objects and tasks again, unchanged."`
	} `cmd:"" help:"What the leader leaves out after repeated crashes; futago status names it."`
}

type confirmClockCmd struct {
	Member string `arg:"" enum:"a,b" help:"The manager whose clock is right: a or b."`
}

// Help shows an example.
func (*confirmClockCmd) Help() string { return cli.Examples("futago clock confirm a") }

// Run makes the manager's clock the log's time.
func (c *confirmClockCmd) Run(e *cli.Env) error {
	type reply struct {
		Time time.Time `json:"time"`
	}
	return cli.Call(e, func(cl *client.Client, out *reply) error {
		return cl.Do(e.Ctx, http.MethodPost, "/api/v1/clock/confirm", cli.NewKey(), map[string]string{"member": c.Member}, out)
	}, func(t *aligned.Writer, r reply) {
		cli.Row(t, "The log's time is now "+r.Time.UTC().Format(time.DateTime)+" UTC.")
	})
}

type endSafeModeCmd struct{}

// Help shows an example.
func (*endSafeModeCmd) Help() string { return cli.Examples("futago safe-mode end") }

// Run ends safe mode.
func (*endSafeModeCmd) Run(e *cli.Env) error {
	type reply struct {
		Resumed []string `json:"resumed"`
	}
	return cli.Call(e, func(cl *client.Client, out *reply) error {
		return cl.Do(e.Ctx, http.MethodPost, "/api/v1/safe-mode/end", cli.NewKey(), nil, out)
	}, func(t *aligned.Writer, r reply) {
		if len(r.Resumed) == 0 {
			cli.Row(t, "Nothing was suspended.")
		}
		for _, name := range r.Resumed {
			cli.Row(t, "Resumed "+cli.Printable(name)+".")
		}
	})
}

// warnOfSkew reports a standby whose clock differs from the leader's.
func warnOfSkew(e *cli.Env, st *futago.ClusterStatus) {
	offsets := map[futago.MemberID]time.Duration{}
	for _, ms := range st.Members {
		if ms.Reachable {
			offsets[ms.Member] = ms.ClockOffset.D()
		}
	}
	standby := st.Leader.Peer()
	offset, known := offsets[standby]
	if skew := offset - offsets[st.Leader]; known && skew.Abs() > 2*time.Second {
		fmt.Fprintf(e.Err, "warning: the clock of manager %s is %s off from that of manager %s: synchronise both with NTP\n", standby, skew.Round(time.Second), st.Leader)
	}
}
