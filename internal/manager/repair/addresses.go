package repair

import (
	"cmp"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/diagnosis"
)

const (
	movedPattern diagnosis.Pattern = "new-address"
	setAddresses diagnosis.Action  = "set-addresses"
)

func (o *Options) checkAddresses() error {
	for _, addr := range []string{o.Addresses.Cluster, o.Addresses.API, o.Peer} {
		host, port, _ := net.SplitHostPort(addr)
		if n, err := strconv.ParseUint(port, 10, 16); addr != "" && (err != nil || n == 0 || host == "" || net.ParseIP(host).IsUnspecified()) {
			return futago.Errorf(futago.CodeInvalid, "%q is not a valid address", addr).WithAction("use host:port, such as host.example:7701")
		}
	}
	return nil
}

// move is a change of one member's addresses.
type move struct {
	member futago.MemberID
	to     member.Addresses
}

// moves lists where the operator's addresses differ from the recorded ones. The
// peer comes first, because this host may be taking over its old address.
func (h *host) moves() (list []move) {
	peer := cmp.Or(h.node.Member.Peer(), futago.MemberA)
	if a, ok := h.node.Members[peer]; ok && h.o.Peer != "" && a.Cluster != h.o.Peer {
		// The smallest step, so that the peer's own announcement replaces it.
		a.Cluster, a.Revision = h.o.Peer, a.Revision+1
		list = append(list, move{peer, a})
	}
	old := h.node.Members[h.node.Member]
	a := old
	a.Cluster = cmp.Or(h.o.Addresses.Cluster, a.Cluster)
	if h.node.Member != futago.MemberW {
		a.API = cmp.Or(h.o.Addresses.API, a.API)
	}
	if a != old || h.o.Addresses != (member.Addresses{}) && h.was.Revision > old.Revision {
		// The clock keeps revisions rising on a disk that was reverted.
		a.Revision = max(old.Revision+2, h.was.Revision+1, uint64(max(0, time.Now().UnixMilli())))
		list = append(list, move{h.node.Member, a})
	}
	return list
}

// planMove applies --cluster, --address and --peer to an intact member.
func (h *host) planMove(f *diagnosis.Facts) (p diagnosis.Plan, ok bool) {
	moves := h.moves()
	if f.Directory != diagnosis.DirectoryMember || f.Other.Refuses || h.moved || len(moves) == 0 {
		return p, false
	}
	var found []string
	for _, m := range moves {
		found = append(found, fmt.Sprintf("Member %s is now at %s.", m.member, m.to.Cluster))
		if m.member == f.Member && m.to.API != "" {
			found = append(found, fmt.Sprintf("Its API is at %s.", m.to.API))
		}
	}
	p = diagnosis.Plan{Pattern: movedPattern, Found: strings.Join(found, " "), Loss: "nothing"}
	p.Steps = []diagnosis.Step{{Do: setAddresses, Text: "record the addresses, and update this host's certificate"}}
	if f.Controller {
		p.Steps = []diagnosis.Step{{Do: diagnosis.Rest, Text: "stop the manager process"}, p.Steps[0], {Do: diagnosis.Resume, Text: "restart the manager process"}}
	}
	return p, true
}

func (h *host) applyMoves(d *member.Dir) error {
	h.node, h.moved = d.Node(), true
	for _, m := range h.moves() {
		if _, err := d.AddMember(m.member, m.to); err != nil {
			return err
		}
	}
	return nil
}

// unused explains the arguments that a finished recovery did not need.
func (m *mender) unused() (note string) {
	if len(m.done) > 0 {
		return ""
	}
	if m.o.Token != "" {
		note += " The token was not used, because this host is already a member."
	}
	if m.o.Register != "" {
		note += " --witness was not used; futago witness move replaces a register that works."
	}
	if m.o.Lost {
		note += " --lost was not used."
	}
	return note
}
