package recoverycmd

import (
	"encoding/hex"
	"fmt"
	"os"

	"github.com/futago/futago/cmd/futago/internal/cli"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/text/aligned"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/store"
)

type VerifyCmd struct{}

// Help explains the use.
func (*VerifyCmd) Help() string {
	return "Stop the member first. Two members that have applied the same entry have the same digest.\n\n" +
		cli.Examples("futago verify --dir /var/lib/futago")
}

// verified is what a check without damage found.
type verified struct {
	Member   futago.MemberID `json:"member"`
	FirstLog uint64          `json:"first_log"`
	LastLog  uint64          `json:"last_log"`
	Entry    uint64          `json:"entry"`
	Hash     string          `json:"hash"`
	Digest   string          `json:"digest"`
}

// Run checks the identity, every entry of the log, every page of the database,
// and digests every row.
func (*VerifyCmd) Run(e *cli.Env) error {
	d, err := member.Open(e.Global.Dir)
	if err != nil {
		return err
	}
	defer d.Close()
	v := verified{Member: d.Node().Member}
	if _, err := os.Stat(d.Path("state.db")); err != nil {
		return futago.Errorf(futago.CodeNotFound, "member %s has no database yet", v.Member).
			WithAction("start it once (futago controller)").Wrap(err)
	}
	if v.FirstLog, v.LastLog, err = raftfsm.CheckLog(d.Path()); err != nil {
		return err
	}
	s, err := store.Open(e.Ctx, store.Options{Path: d.Path("state.db"), ClusterID: d.Node().ClusterID, Logger: e.Global.Logger()})
	if err != nil {
		return err
	}
	defer s.Close()
	if err := s.Check(e.Ctx); err != nil {
		return err
	}
	a, sum, err := s.Digest(e.Ctx)
	if err != nil {
		return err
	}
	v.Entry, v.Hash, v.Digest = a.Index, hex.EncodeToString(a.Hash[:]), hex.EncodeToString(sum[:])
	return e.Print(v, func(t *aligned.Writer) {
		cli.Row(t, "Member", v.Member)
		cli.Row(t, "Log", fmt.Sprintf("no damage, entries %d to %d", v.FirstLog, v.LastLog))
		cli.Row(t, "Database", "no damage, on any page")
		cli.Row(t, "Applied entry", v.Entry)
		cli.Row(t, "Running hash", v.Hash)
		cli.Row(t, "Digest of all rows", v.Digest)
	})
}
