package placement

import (
	"fmt"

	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// mirrorSim adds a model of DRBD 8.4 to the hosts of pairSim, and a client that writes at every tick.
type mirrorSim struct {
	*pairSim
	nodes     [2]*drbdNode
	connected bool
	// linkCut is until when the nodes cannot connect, and synced when their resynchronisation ends.
	linkCut, synced controllerlink.Instant
	// acknowledged counts the client's writes. The judge uses nothing else.
	acknowledged int
	alone        int // of them, on one copy
	requests     int
	lost         bool
	accepted     int // losses
	// destroyed means that a split brain was resolved against a copy that no operator had given up.
	destroyed  bool
	givenUp    futago.MemberID
	fullCopies int
}

// drbdNode is DRBD and its keeper on one host.
type drbdNode struct {
	*pairHost
	peer *drbdNode
	hostDisks

	// standAlone means that DRBD does not try to connect, and discards that it loses a split brain.
	standAlone, discards bool
	// skipped is how many writes the current resynchronisation does not copy.
	skipped int
	emptied bool
	stalled futago.Duration
	// stamped is the data of the last stamp, and nextStamp the earliest time for another.
	stamped   int
	nextStamp controllerlink.Instant

	booted         int
	primary        bool
	disk, peerDisk string
	// failed is until when the disk fails.
	failed controllerlink.Instant
	// request is that of the running fence-peer handler.
	request string
}

// hostDisks is what a snapshot of a host has.
type hostDisks struct {
	// data is the number of writes, and shared how many both copies had when they were last in sync.
	// DRBD's bitmap has the others.
	data, shared int
	// DRBD's states when it last wrote its metadata.
	storedDisk, storedPeer string
	note                   futago.MirrorNote
}

func newMirrorSim(seed uint64, without string) *mirrorSim {
	m := &mirrorSim{pairSim: newPairSim(seed, without)}
	m.log.Groups[0].Resources = mirrorResources()
	for i, h := range m.pair {
		m.nodes[i] = &drbdNode{pairHost: h, storedDisk: mirror.UpToDate, note: mirror.FirstNote}
	}
	m.nodes[0].peer, m.nodes[1].peer = m.nodes[1], m.nodes[0]
	m.hostTick = func(h *machine) {
		m.tickDRBD()
		n := m.nodes[h.id[0]-'a']
		if m.awake(n.pairHost) {
			m.keep(n)
		}
		m.tickHost(n.pairHost)
	}
	if without == "evidence newer than the mark" {
		plan := m.beforePlan
		m.beforePlan = func(i int, d *deputy) {
			plan(i, d)
			for _, report := range d.world.heard {
				report.Groups[0].Mirror.Version = d.world.States[0].Mirror.Version
			}
		}
	}
	return m
}

// attach follows drbd_adm_attach.
func (n *drbdNode) attach() {
	n.disk, n.peerDisk = n.storedDisk, mirror.Unknown
	n.standAlone = true
	if n.storedPeer == mirror.Outdated || n.storedPeer == mirror.Inconsistent {
		n.peerDisk = mirror.Outdated
	} else if n.disk == mirror.UpToDate {
		n.disk = mirror.Consistent
	}
}

func (m *mirrorSim) disconnect() {
	if !m.connected {
		return
	}
	m.connected = false
	for _, n := range m.nodes {
		if n.peerDisk == mirror.UpToDate || n.peerDisk == mirror.Diskless {
			n.peerDisk = mirror.Unknown
		}
	}
}

// ahead reports whether a complete copy has writes of its own.
func (n *drbdNode) ahead() bool { return n.data > n.shared && n.disk != mirror.Inconsistent }

// connect lets the copy with more writes win, as DRBD's generation identifiers do. It copies only
// what the winner's bitmap has, unless the other disk is empty.
func (m *mirrorSim) connect() {
	source := m.nodes[0]
	if source.disk == mirror.Inconsistent || source.peer.disk != mirror.Inconsistent && source.peer.data > source.data {
		source = source.peer
	}
	splitBrain := source.ahead() && source.peer.ahead()
	if splitBrain && source.discards == source.peer.discards {
		source.standAlone, source.peer.standAlone = true, true
		return
	}
	if splitBrain && source.discards {
		source = source.peer
	}
	target := source.peer
	m.destroyed = m.destroyed || splitBrain && m.givenUp != target.id
	target.skipped = 0
	if target.data > 0 {
		target.skipped = max(0, source.shared-target.data)
	}
	if target.data != source.data || target.disk == mirror.Inconsistent || splitBrain {
		target.disk = mirror.Inconsistent
	} else {
		target.disk = mirror.UpToDate
	}
	source.disk = mirror.UpToDate
	source.request, target.request = "", "" // the kernel ignores those handlers
	m.connected = true
	m.synced = m.upTo(20)
}

func (m *mirrorSim) tickDRBD() {
	ready := m.now >= m.linkCut
	for _, n := range m.nodes {
		if n.booted != n.boots {
			m.disconnect()
			n.booted = n.boots
			n.primary = false
			n.disk, n.request = "", ""
		}
		replaced := n.disk == mirror.Diskless && !n.primary
		if (n.disk == "" || replaced) && m.now >= max(n.off, n.failed) {
			m.disconnect()
			n.attach()
		}
		ready = ready && n.attached() && !n.standAlone
	}
	bothPrimary := m.nodes[0].primary && m.nodes[1].primary
	if ready && !m.connected && !bothPrimary {
		m.connect()
	}
	for _, n := range m.nodes {
		if m.connected && n.disk == mirror.Inconsistent && n.peer.disk == mirror.UpToDate && m.now >= m.synced {
			n.disk, n.data = mirror.UpToDate, n.peer.data-n.skipped
		}
	}
	for _, n := range m.nodes {
		if m.connected {
			n.peerDisk = n.peer.disk
		}
		if n.attached() {
			n.storedDisk, n.storedPeer = n.disk, n.peerDisk
		}
	}
	for _, n := range m.nodes {
		m.write(n)
	}
	for _, n := range m.nodes {
		if m.connected && n.disk == mirror.UpToDate && n.peer.disk == mirror.UpToDate {
			n.shared = n.data
		}
	}
}

func (n *drbdNode) attached() bool { return n.disk != "" && n.disk != mirror.Diskless }

func (n *drbdNode) suspended() bool {
	return n.primary && n.attached() && n.peerDisk == mirror.Unknown
}

func (m *mirrorSim) write(n *drbdNode) {
	if !n.primary || n.suspended() {
		return
	}
	copies := 0
	for _, to := range m.nodes {
		if to.disk == mirror.UpToDate && (to == n || m.connected) {
			m.lost = m.lost || to.data != m.acknowledged
			to.data++
			copies++
		}
	}
	m.acknowledged += min(copies, 1)
	m.alone += copies % 2
}

func (m *mirrorSim) read(n *drbdNode) futago.MirrorCopy {
	c := futago.MirrorCopy{
		Resource: "data", Grant: n.order.Grant, Version: n.order.Mirror.Version, Request: n.request,
		Role: mirror.Secondary, Disk: n.disk, PeerDisk: n.peerDisk, Suspended: n.suspended(),
		Note: n.note, WentBack: mirror.WentBack(n.note, n.order.MirrorPeer), Emptied: n.emptied, Stalled: n.stalled,
	}
	if m.without == "served alone" {
		c.Note.Alone = false
	}
	if n.primary {
		c.Role = mirror.Primary
	}
	if m.connected {
		c.Connection = mirror.Connected
	}
	switch {
	case n.disk == "":
		c.Problem = &futago.Fact{Code: "cannot-attach"}
	case m.without == "UpToDate" && n.disk == mirror.Consistent,
		m.without == "UpToDate beside a marked peer" && n.disk == mirror.Consistent && n.order.Mirror.Outdated == n.peer.id:
		c.Disk = mirror.UpToDate
	case m.without == "record":
		c.PeerDisk = c.Disk
	}
	return c
}

// keep does the work of the keeper, the handler and the resource, by the real rules.
func (m *mirrorSim) keep(n *drbdNode) {
	record := n.order.Mirror
	mayRun := n.order.Run && m.now < n.lease.End()
	starting := n.on.Phase == futago.GroupStarting && !n.primary
	promotes := starting && mayRun && mirror.Obstacle(record, n.id, m.read(n)) == nil
	if n.request == "" && (n.suspended() || promotes && n.peerDisk == mirror.Unknown) {
		m.requests++
		n.request = fmt.Sprint(m.requests)
	}
	if n.request != "" {
		verdict := mirror.Judge(record, n.id, m.read(n), mayRun)
		if m.without == "record" || m.without == "fresh mark" && record.Outdated == n.peer.id {
			verdict = mirror.Marked
		}
		if verdict == mirror.Marked {
			n.note.Alone = true
			n.peerDisk = mirror.Outdated
		}
		if verdict != mirror.Wait {
			n.request = ""
		}
	}
	switch {
	case promotes && n.peerDisk != mirror.Unknown && (!m.connected || !n.peer.primary):
		n.note.Alone = n.note.Alone || n.peerDisk != mirror.UpToDate
		n.discards = false
		n.primary = true
		n.disk = mirror.UpToDate
	case starting, n.suspended(): // neither a start nor a stop can finish
		n.change = max(n.change, m.now+tick)
	case !live(n.on):
		n.primary = false
	}
	m.note(n)
	m.repair(n)
	n.on.Mirror = m.read(n)
}

func (m *mirrorSim) note(n *drbdNode) {
	c := m.read(n)
	n.note = mirror.Noted(n.note, c, n.order.MirrorPeer)
	if n.data != n.stamped && m.now >= n.nextStamp && !c.WentBack && m.without != "stamps" {
		n.note.Stamp++
		n.stamped, n.nextStamp = n.data, m.now.After(mirror.StampInterval)
	}
	n.emptied = n.emptied && n.disk == mirror.Inconsistent && !m.connected
}

func (m *mirrorSim) repair(n *drbdNode) {
	record, peer, c := n.order.Mirror, n.order.MirrorPeer, m.read(n)
	switch {
	case peer == nil || !n.attached():
	case mirror.MustEmpty(record, n.id, c, peer):
		m.disconnect()
		n.hostDisks = hostDisks{storedDisk: mirror.Inconsistent, note: mirror.Emptied(n.note, peer)}
		n.attach()
		n.emptied = true
		m.fullCopies++
	case n.standAlone && mirror.MayConnect(record, c, peer):
		n.standAlone = false
		n.discards = mirror.Discards(record, n.id, c, peer)
	}
}

func (m *mirrorSim) disturb() {
	n := m.nodes[m.rnd.IntN(2)]
	// Faults are likelier while the record lags behind DRBD.
	marked := m.log.States[0].Mirror.Outdated != ""
	inSync := m.connected && n.disk == n.peer.disk
	switch {
	case n.primary && !n.suspended() && !inSync && !marked && m.chance(4):
		m.powerOff(n.pairHost, 200)
	case m.chance(60), inSync && marked && m.chance(10):
		m.disconnect()
		m.linkCut = m.upTo([]int{10, 300}[m.rnd.IntN(2)])
	case m.chance(300) && m.connected && n.primary && mirror.InSync(m.read(n)) && n.peer.disk == mirror.UpToDate:
		n.peer.disk, n.peerDisk = mirror.Outdated, mirror.Outdated // drbdadm disconnect
		m.disconnect()
		m.linkCut = m.upTo(200)
	case m.chance(150) && n.attached():
		n.disk = mirror.Diskless
		n.failed = m.upTo(100)
	case m.chance(200):
		m.powerOff(n.pairHost, 200)
	case m.chance(300):
		n.cut = m.upTo(200)
	case m.chance(300):
		m.outage = m.upTo(150)
	case m.chance(300):
		n.frozen = m.upTo(60)
	case m.chance(20) && !m.log.States[0].Wanted:
		m.operate(futago.GroupVerbStart)
	}
}
