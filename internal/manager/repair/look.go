package repair

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/cluster/link"
	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/controller/local"
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/failover/fence/rule"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/dial"
	"github.com/futago/futago/internal/manager"
	"github.com/futago/futago/internal/recovery/diagnosis"
	"github.com/futago/futago/internal/recovery/server/takeover"
	"github.com/futago/futago/internal/replica/applyfault"
	"github.com/futago/futago/internal/replica/lost"
	"github.com/futago/futago/raftfsm"
	"github.com/futago/futago/raftfsm/thirdvote/registers"
	"github.com/futago/futago/raftfsm/thirdvote/rules"
)

// host is what is known of the host that is being mended.
type host struct {
	o      Options
	node   member.Node // as far as it can be read
	keys   *member.Keys
	other  futago.MemberID // who can take it back
	was    member.Addresses
	moved  bool // the operator's addresses have been recorded
	led    bool // this manager led when it was last checked, and so lacks nothing
	halted *applyfault.PanicError
	// history is set if this manager has entries that the leader lacks.
	history *takeover.Other
}

// look gathers the facts.
func (h *host) look(ctx context.Context) (f diagnosis.Facts, err error) {
	dir := h.o.Config.DataDir
	f = diagnosis.Facts{Dir: dir, Start: h.start(), Service: h.o.Service != "", Lost: h.o.Lost, Register: h.o.Register != ""}
	f.ConfirmedOff = h.o.ConfirmOff != ""
	if f.Directory, err = h.identify(); err != nil {
		if f.Directory == "" {
			return f, err
		}
		f.Damage, f.DamageFact = err.Error(), fact.Of(err)
	}
	f.Member, f.Cluster = h.node.Member, h.node.ClusterName
	if err := h.token(&f); err != nil {
		return f, err
	}
	f.Room = room(dir, uint64(h.o.Config.MinFree))
	if a, err := local.Status(ctx, dir); err == nil {
		f.Controller, f.Process, f.Spooled = true, a.Host.Process, a.Spool.Depth
	}
	h.askOther(ctx, &f.Other)
	if f.Member == futago.MemberW {
		h.askSelf(ctx, &f)
		return f, nil
	}
	h.askManager(ctx, &f)
	h.led = f.Status != nil && f.Status.Leader == f.Member
	if f.Directory == diagnosis.DirectoryMember {
		h.lookAtVote(ctx, &f)
	}
	err = h.lookAtHistory(ctx, &f)
	return f, err
}

// identify reads who this host is. An error with a kind of content says why it is no
// whole member.
func (h *host) identify() (diagnosis.Directory, error) {
	dir := h.o.Config.DataDir
	var err error
	h.node, h.keys, err = member.Salvage(dir)
	if errors.Is(err, fs.ErrPermission) {
		return "", futago.Errorf(futago.CodeForbidden, "%s cannot be read", dir).WithAction("run this as root").Wrap(err)
	}
	d, err := member.OpenShared(dir)
	switch {
	case err == nil:
		h.node, h.keys = d.Node(), d.Keys()
		if err := h.node.Runnable(); err != nil {
			return diagnosis.DirectoryDamaged, err
		}
		return diagnosis.DirectoryMember, nil
	case futago.CodeOf(err) == futago.CodeIncompatible:
		return diagnosis.DirectoryNewer, err
	case futago.CodeOf(err) != futago.CodeNotFound:
		return diagnosis.DirectoryDamaged, err
	}
	for _, name := range []string{"pki", "raft.db", "state.db"} {
		if _, err := os.Stat(filepath.Join(dir, name)); err == nil {
			return diagnosis.DirectoryDamaged, futago.Errorf(futago.CodeCorrupt, "%s holds %s of a member, but not node.json, which identifies it", dir, name)
		}
	}
	return diagnosis.DirectoryEmpty, nil
}

// token finds the join token to use, and what it tells of this host.
func (h *host) token(f *diagnosis.Facts) error {
	if h.o.Token == "" {
		h.o.Token = member.PendingToken(h.o.Config.DataDir)
	}
	if h.o.Token == "" {
		return nil
	}
	m, was, err := member.ReadJoinToken(h.o.Token)
	if err != nil {
		return err
	}
	if f.Directory != diagnosis.DirectoryEmpty && f.Member != "" && f.Member != m {
		return futago.Errorf(futago.CodeInvalid, "the token is for member %s, and this is the host of member %s", m, f.Member).
			WithAction("use it on the right host, or issue one for this: futago token join --member %s", f.Member)
	}
	f.Token, f.Member, h.was = true, m, was
	return nil
}

// room is what is free above a reserve on a directory's file system, be it made or not.
func room(dir string, reserve uint64) uint64 {
	var s unix.Statfs_t
	err := unix.Statfs(dir, &s)
	for errors.Is(err, fs.ErrNotExist) && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
		err = unix.Statfs(dir, &s)
	}
	free := s.Bavail * uint64(s.Bsize)
	return free - min(free, reserve)
}

// dialer reaches the other members with this member's own certificate; nil without one.
func (h *host) dialer() *link.Dialer {
	if h.keys == nil {
		return nil
	}
	addrs := map[futago.MemberID]string{}
	for m, a := range h.node.Members {
		addrs[m] = a.Cluster
	}
	peer := h.o.Peer
	if peers := h.o.Config.Controller.Peers; peer == "" && len(peers) > 0 {
		host, _, err := net.SplitHostPort(peers[0])
		_, port, perr := net.SplitHostPort(h.o.Config.ClusterListen)
		if err == nil && perr == nil {
			peer = net.JoinHostPort(host, port)
		}
	}
	if m := h.node.Member.Peer(); m == "" && h.o.Peer != "" {
		addrs[futago.MemberA] = peer
	} else if m != "" && (addrs[m] == "" || h.o.Peer != "") && peer != "" {
		addrs[m] = peer
	}
	d := link.NewDialer(h.node.ClusterID, h.keys, addrs)
	d.UseBook(dial.Open(filepath.Join(h.o.Config.DataDir, dial.File)))
	return d
}

// askOther asks the manager that could take this host back: the one that leads, if
// there is a choice.
func (h *host) askOther(ctx context.Context, o *diagnosis.Other) {
	d := h.dialer()
	for _, id := range []futago.MemberID{futago.MemberA, futago.MemberB} {
		if id == h.node.Member || o.Leads {
			continue
		}
		*o = diagnosis.Other{Member: id}
		if d == nil {
			continue
		}
		if d.Paths(id) == 0 {
			o.NoAddress, o.Problem = true, "its address is unknown"
			continue
		}
		r, err := manager.Ask(ctx, d, id)
		if err != nil {
			o.OtherCluster = r.OtherCluster
			o.Refuses, o.Problem = futago.CodeOf(err) == futago.CodeUnauthorized, err.Error()
			continue
		}
		h.other = id
		o.Answers, o.Leads, o.Applied, o.Bytes = true, r.Acting, r.Applied, r.Local.DatabaseBytes
		if a, ok := r.Members[h.node.Member]; ok {
			h.was = a
		}
	}
}

// askSelf asks the third member, which has no API.
func (h *host) askSelf(ctx context.Context, f *diagnosis.Facts) {
	if d := h.dialer(); d != nil && f.Controller {
		if r, err := manager.Ask(ctx, d, futago.MemberW); err == nil {
			f.State, f.Detail, f.DetailFact = r.Local.State, r.Local.Detail, r.Local.DetailFact
		}
	}
}

// askManager asks this host's manager for the status.
func (h *host) askManager(ctx context.Context, f *diagnosis.Facts) {
	c, err := h.client()
	if err != nil || !f.Controller {
		return
	}
	defer c.Close()
	st, err := c.Status(ctx)
	if err != nil {
		return // it is not there, or not yet
	}
	f.Status = &st
	for _, m := range st.Members {
		if m.Member == st.ReportedBy {
			f.State, f.Detail, f.DetailFact = m.Local.State, m.Local.Detail, m.Local.DetailFact
		}
	}
	if st.Leader == "" {
		if p, err := c.Events(ctx, futago.EventQuery{Limit: 1}); err == nil && len(p.Events) > 0 {
			f.Newest = p.Events[0].At
		}
	}
	if f.Lost && st.Leader == "" {
		f.Site = inventory(ctx, c)
	}
}

// inventory reads what a takeover would leave to an operator, or returns nil.
func inventory(ctx context.Context, c *client.Client) *lost.Inventory {
	groups, groupsErr := c.Groups(ctx)
	sessions, sessionsErr := c.Sessions(ctx, futago.SessionQuery{Open: true, Limit: futago.MaxPage})
	var triggers []futago.TriggerStatus
	triggersErr := c.Get(ctx, client.TriggersPath, nil, &triggers)
	var channels []lost.Channel
	channelsErr := c.Get(ctx, "/api/v1/channels", nil, &channels)
	if cmp.Or(groupsErr, sessionsErr, triggersErr, channelsErr) != nil {
		return nil
	}
	site := &lost.Inventory{OpenSessions: len(sessions.Sessions), Triggers: len(triggers), Channels: channels}
	for _, g := range groups {
		if !g.BuiltIn {
			site.Groups = append(site.Groups, g.Group)
		}
	}
	return site
}

func (h *host) client() (*client.Client, error) {
	return client.New(client.Config{Socket: filepath.Join(h.o.Config.DataDir, manager.SocketName)})
}

// lookAtVote reads the register as this host's manager does.
func (h *host) lookAtVote(ctx context.Context, f *diagnosis.Facts) {
	if h.node.ThirdVote != member.ThirdVoteRegister {
		return
	}
	v := &f.Vote
	v.Register, v.State = true, diagnosis.VoteSilent
	fail := func(err error) { v.Problem = err.Error() }
	d, err := member.OpenShared(h.o.Config.DataDir)
	if err != nil {
		fail(err)
		return
	}
	text, err := d.Keys().Open(d.Node().Invitation)
	if err != nil {
		fail(err)
		return
	}
	choice, err := registers.Decode(text)
	if err != nil {
		fail(err)
		return
	}
	v.Address, v.Isolation = choice.Address(), choice.Kind() == registers.KindIsolation || choice.Kind() == rule.Kind
	if v.Isolation { // only the managers can tell
		if f.Status != nil && f.Status.ThirdVote.Reachable {
			v.State, v.Holders = diagnosis.VoteFine, f.Status.ThirdVote.Holders
		}
		return
	}
	reg, err := OpenRegister(d, choice)
	if err != nil {
		fail(err)
		return
	}
	defer reg.Close()
	rec, why, err := raftfsm.Look(ctx, d, reg)
	switch {
	case futago.CodeOf(err) == futago.CodeCorrupt:
		v.State, v.Problem = diagnosis.VoteDamaged, err.Error()
	case err != nil:
		fail(err)
	case why == rules.ReasonWentBack || why == rules.ReasonOtherHistory:
		v.State, v.Problem = diagnosis.VoteLost, string(why)
	default:
		v.State = diagnosis.VoteFine
		if b, err := rec.Holders.MarshalText(); err == nil {
			v.Holders = string(b)
		}
	}
}
