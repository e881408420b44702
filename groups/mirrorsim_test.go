package groups

import (
	"fmt"

	"github.com/futago/futago"
	"github.com/futago/futago/controller/control"
	"github.com/futago/futago/internal/failover/mirror"
)

// mirrorSim adds a model of DRBD 8.4 to the hosts of pairSim, and a client that writes at every tick.
type mirrorSim struct {
	*pairSim
	nodes     [2]*drbdNode
	connected bool
	// linkCut is until when the nodes cannot connect, and synced when their resynchronisation ends.
	linkCut, synced control.Instant
	// acknowledged counts the client's writes. The judge uses nothing else.
	acknowledged int
	alone        int // of them, on one copy
	requests     int
	lost         bool
	accepted     int // losses
}

// drbdNode is DRBD and its keeper on one host.
type drbdNode struct {
	*pairHost
	peer *drbdNode
	// On the disk are the number of writes, and DRBD's states when it last wrote its metadata.
	data                   int
	storedDisk, storedPeer string

	booted         int
	primary        bool
	disk, peerDisk string
	// failed is until when the disk fails.
	failed control.Instant
	// request is that of the running fence-peer handler.
	request string
}

func newMirrorSim(seed uint64, without string) *mirrorSim {
	m := &mirrorSim{pairSim: newPairSim(seed, without)}
	m.log.Groups[0].Resources = mirrorResources()
	for i, h := range m.pair {
		m.nodes[i] = &drbdNode{pairHost: h, storedDisk: mirror.UpToDate}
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

// connect lets the copy with more writes win, as DRBD's generation identifiers do.
func (m *mirrorSim) connect() {
	source := m.nodes[0]
	if source.disk == mirror.Inconsistent || source.peer.disk != mirror.Inconsistent && source.peer.data > source.data {
		source = source.peer
	}
	target := source.peer
	if target.data != source.data || target.disk == mirror.Inconsistent {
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
		ready = ready && n.attached()
	}
	bothPrimary := m.nodes[0].primary && m.nodes[1].primary
	if ready && !m.connected && !bothPrimary {
		m.connect()
	}
	for _, n := range m.nodes {
		if m.connected && n.disk == mirror.Inconsistent && n.peer.disk == mirror.UpToDate && m.now >= m.synced {
			n.disk, n.data = mirror.UpToDate, n.peer.data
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
			n.peerDisk = mirror.Outdated
		}
		if verdict != mirror.Wait {
			n.request = ""
		}
	}
	switch {
	case promotes && n.peerDisk != mirror.Unknown && (!m.connected || !n.peer.primary):
		n.primary = true
		n.disk = mirror.UpToDate
	case starting, n.suspended(): // neither a start nor a stop can finish
		n.change = max(n.change, m.now+tick)
	case !live(n.on):
		n.primary = false
	}
	n.on.Mirror = m.read(n)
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
