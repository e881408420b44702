package takeover_test

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/failover/mirror"
	"github.com/futago/futago/internal/futago"
)

// disks is what a snapshot of a host has.
type disks struct {
	// files are on the mirror, and bitmap has those that were written without the other copy.
	files, bitmap map[int]bool
	// empty means that the copy has new metadata, and peerOutdated that it has continued alone.
	empty, peerOutdated bool
	note                futago.MirrorNote
	stops               map[string]time.Time
}

func newDisks() disks {
	return disks{files: map[int]bool{}, bitmap: map[int]bool{}, note: mirror.FirstNote}
}

func (d disks) snapshot() disks {
	d.files, d.bitmap = maps.Clone(d.files), maps.Clone(d.bitmap)
	return d
}

// host is futago-groups with one group, its keeper and DRBD. It decides by the real rules of package mirror.
type host struct {
	id   futago.MemberID
	peer *host
	disks
	off, cut bool
	running
}

// running is what a host loses with its power.
type running struct {
	booted   time.Time
	order    futago.GroupOrder
	seen     string
	answered time.Time
	// web is the order under which a second, plain group runs with its definition.
	web futago.GroupOrder
	// grant is that under which the group runs, or 0. The copy is primary meanwhile.
	grant                         uint64
	disk, request                 string
	listens, discards, wasEmptied bool
	stamped                       int
}

func (w *site) boot(h *host) {
	w.disconnect()
	h.off = false
	h.running = running{booted: time.Now(), disk: mirror.Consistent, stamped: len(h.files)}
	switch {
	case h.empty:
		h.disk = mirror.Inconsistent
	case h.peerOutdated:
		h.disk = mirror.UpToDate
	}
}

func (w *site) powerOff(h *host) {
	w.disconnect()
	h.off, h.running = true, running{}
}

func (w *site) disconnect() { w.connected = false }

func (w *site) read(h *host) futago.MirrorCopy {
	c := futago.MirrorCopy{
		Resource: "data", Grant: h.order.Grant, Version: h.order.Mirror.Version, Request: h.request,
		Role: mirror.Secondary, Disk: h.disk, PeerDisk: mirror.Unknown, Connection: mirror.StandAlone,
		Note: h.note, WentBack: mirror.WentBack(h.note, h.order.MirrorPeer), Emptied: h.wasEmptied,
	}
	switch {
	case w.connected:
		c.Connection, c.PeerDisk = mirror.Connected, h.peer.disk
	case h.peerOutdated:
		c.PeerDisk = mirror.Outdated
	}
	if h.grant != 0 {
		c.Role, c.Suspended = mirror.Primary, c.PeerDisk == mirror.Unknown
	}
	return c
}

func (w *site) report(h *host) {
	on := futago.GroupOnHost{Group: "files", Grant: h.order.Grant, Phase: futago.GroupStopped, Held: h.order.Held, Mirror: w.read(h), Linked: true}
	if h.grant != 0 {
		on.Grant, on.Phase = h.grant, futago.GroupRunning
		on.Resources = []futago.ResourceOnHost{{Name: "mirror", Phase: futago.GroupRunning}}
	}
	all := []futago.GroupOnHost{on}
	if h.web.Run {
		all = append(all, futago.GroupOnHost{
			Group: "web", Grant: h.web.Grant, Phase: futago.GroupRunning, Held: h.web.Held, Revision: h.web.Group.Revision,
			Resources: []futago.ResourceOnHost{{Name: "r", Phase: futago.GroupRunning}},
		})
	}
	orders, err := w.ReportGroups(futago.GroupReport{Host: h.id, Instance: fmt.Sprint(h.booted), Seen: h.seen, Stops: h.stops, Groups: all})
	if err == nil {
		h.order, h.seen, h.answered = orders.Groups[0], orders.Revision, time.Now()
		h.stops = map[string]time.Time{"files": h.order.Stopped}
		w.followWeb(h, orders.Groups)
	}
}

// followWeb applies the orders to the plain group, and counts its stops and restarts.
func (w *site) followWeb(h *host, orders []futago.GroupOrder) {
	var next futago.GroupOrder
	i := slices.IndexFunc(orders, func(o futago.GroupOrder) bool { return o.Group.Name == "web" })
	if i >= 0 {
		next = orders[i]
	}
	if next.Held {
		next.Group = h.web.Group
	}
	same := next.Run && next.Grant == h.web.Grant && slices.EqualFunc(next.Group.Resources, h.web.Group.Resources, groupdef.Same)
	if h.web.Run && !same {
		w.webStops++
	}
	h.web = next
	w.require(!h.web.Run || !h.peer.web.Run, onTwoHosts)
}

// work starts or stops the group, and answers DRBD's handler.
func (w *site) work(h *host) {
	const lease = 10 * time.Second // with the time for the stop
	mayRun := h.order.Run && (h.order.Held || time.Since(h.answered) < lease)
	if h.grant != 0 && (!mayRun || h.grant != h.order.Grant) {
		h.grant = 0
		return
	}
	c, record := w.read(h), h.order.Mirror
	promotes := h.grant == 0 && mayRun && mirror.Obstacle(record, h.id, c) == nil
	if promotes && mirror.MustForce(record, c) {
		h.disk, h.peerOutdated = mirror.UpToDate, true
	}
	switch needsMark := w.read(h).PeerDisk == mirror.Unknown && (promotes || c.Suspended); {
	case needsMark && h.request == "":
		h.request = fmt.Sprint(time.Now())
	case needsMark && mirror.Judge(record, h.id, c, mayRun) == mirror.Marked:
		h.request, h.peerOutdated, h.note.Alone = "", true, true
	case needsMark:
	case promotes:
		h.request, h.grant, h.discards = "", h.order.Grant, false
		w.starts++
	default:
		h.request = ""
	}
}

// keep updates the note, and empties or connects the copy.
func (w *site) keep(h *host) {
	peer, record := h.order.MirrorPeer, h.order.Mirror
	h.note = mirror.Noted(h.note, w.read(h), peer)
	c := w.read(h)
	if len(h.files) != h.stamped && !c.WentBack && w.without != stamps {
		h.note.Stamp++
		h.stamped = len(h.files)
	}
	switch {
	case peer == nil:
	case mirror.MustEmpty(record, h.id, c, peer):
		w.disconnect()
		h.note = mirror.Emptied(h.note, peer)
		h.empty, h.disk, h.listens, h.wasEmptied = true, mirror.Inconsistent, false, true
		w.fullCopies++
	case !h.listens && mirror.MayConnect(record, c, peer):
		h.listens, h.discards = true, mirror.Discards(record, h.id, c, peer)
	}
}

// connect resynchronises as DRBD does: all of an empty copy, and otherwise only what the bitmaps have.
func (w *site) connect() {
	source, target := w.a, w.b
	if w.connected || !source.listens || !target.listens || source.cut || target.cut {
		return
	}
	splitBrain := len(source.bitmap) > 0 && len(target.bitmap) > 0 && !source.empty && !target.empty
	if splitBrain && source.discards == target.discards {
		source.listens, target.listens = false, false
		return
	}
	if source.empty || splitBrain && source.discards || len(source.bitmap) == 0 && !target.empty {
		source, target = target, source
	}
	if target.empty {
		target.files = maps.Clone(source.files)
	} else {
		maps.DeleteFunc(target.files, func(file int, _ bool) bool { return target.bitmap[file] })
		maps.Copy(target.files, source.bitmap)
	}
	for _, h := range []*host{source, target} {
		clear(h.bitmap)
		h.disk, h.empty, h.peerOutdated, h.wasEmptied = mirror.UpToDate, false, false, false
	}
	w.connected = true
}

// write is a client that checks all its files, and then flushes another.
func (w *site) write(h *host) {
	if h.grant == 0 || w.read(h).Suspended {
		return
	}
	for file := range w.acknowledged {
		w.require(h.files[file], fileLost)
	}
	w.written++
	w.acknowledged[w.written], h.files[w.written] = true, true
	if w.connected {
		h.peer.files[w.written] = true
	} else {
		h.bitmap[w.written] = true
	}
}
