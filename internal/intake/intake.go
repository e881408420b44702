// Package intake is one host's way in for traps: the receivers, the spool that
// keeps what they took, and the forwarder that brings it into the log. It lives as
// long as the host's controller, whatever becomes of managers and leaders.
package intake

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/reserve"
	"github.com/futago/futago/internal/intake/customtrap"
	"github.com/futago/futago/internal/intake/forward"
	"github.com/futago/futago/internal/intake/snmptrap"
	"github.com/futago/futago/internal/intake/spool"
	"github.com/futago/futago/internal/intake/syslog"
	"github.com/futago/futago/internal/intake/udp"
	"github.com/futago/futago/raftfsm/command"
)

// Options are what Open needs; every field.
type Options struct {
	Config config.Config
	Dir    *member.Dir
	// Submit sends a batch towards the log, see [forward.Options].
	Submit func(ctx context.Context, b *command.TrapBatch) forward.Pending
	// Settings returns the intake settings last heard of.
	Settings func() *futago.IntakeSettings
	// Report takes what an operator must learn, and does not block.
	Report func(topic string, severity futago.Severity, message string)
	// Sockets keeps the receivers of datagrams while no process runs.
	Sockets udp.Sockets
	Logger  *slog.Logger
	Now     func() time.Time
}

// Intake is a host's way in. Run is called once, then Close.
type Intake struct {
	o         Options
	keys      *member.Keys
	spool     *spool.Spool
	forward   *forward.Forwarder
	receivers []receiver
	cleanups  []func() error
}

// receiver is one listening address.
type receiver struct {
	run    func(ctx context.Context) error
	status func() futago.ReceiverStatus
}

// Open opens the spool and every address of the configuration.
func Open(ctx context.Context, o Options) (_ *Intake, err error) {
	in := &Intake{o: o, keys: o.Dir.Keys()}
	report := func(_ context.Context, topic string, s futago.Severity, message string) { o.Report(topic, s, message) }
	defer func() {
		if err != nil {
			err = errors.Join(err, in.Close())
		}
	}()
	in.spool, err = spool.Open(spool.Options{ //nolint:contextcheck // it outlives this call
		Dir: o.Dir.Path("spool"), MaxBytes: int64(o.Config.Spool.MaxBytes), Logger: o.Logger, Now: o.Now, Report: report,
	})
	if err != nil {
		return nil, err
	}
	in.cleanups = append(in.cleanups, in.spool.Close)
	in.spool.Guard(reserve.MinFree(o.Config.MinFree))
	snmp := snmptrap.New(snmptrap.Options{Open: in.keys.Open})
	custom := &customtrap.Decoder{}
	in.forward = forward.New(forward.Options{
		Member: o.Dir.Node().Member, Spool: in.spool, Submit: o.Submit,
		Decoders: map[futago.Kind]forward.Decoder{
			futago.KindSyslog: syslog.Decode, futago.KindSNMPTrap: snmp.Decode, futago.KindCustomTrap: custom.Decode,
		},
		Settings: o.Settings, Logger: o.Logger, Report: report, Now: o.Now,
	})
	in.forward.FillBatches()
	in.forward.DecodeSyslog(syslog.Decoder())
	for _, open := range []func() error{
		func() error { return in.openSyslog(ctx) },
		func() error { return in.openSNMP(ctx, snmp) },
		func() error { return in.openCustom(ctx, o.Config.CustomTrap.HTTP, nil) },
		func() error {
			return in.openCustom(ctx, o.Config.CustomTrap.HTTPS, in.keys.ServerTLS("h2", "http/1.1"))
		},
	} {
		if err := open(); err != nil {
			return nil, err
		}
	}
	return in, nil
}

// Kick ends a pause of the forwarder: there is a leader again.
func (in *Intake) Kick() { in.forward.Kick() }

func cannotListen(key, addr string, err error) error {
	return futago.Errorf(futago.CodeUnavailable, "cannot listen on %s = %s", key, addr).
		WithAction("ports below 1024 need root or CAP_NET_BIND_SERVICE; see what else holds the port with ss -lunptp").Wrap(err)
}

func (in *Intake) openSyslog(ctx context.Context) error {
	c := in.o.Config.Syslog
	if err := in.openSyslogUDP(ctx, c.UDP, int(c.MaxMessage)); err != nil {
		return err
	}
	if err := in.openSyslogStream(ctx, "tcp", c.TCP, int(c.MaxMessage), nil); err != nil {
		return err
	}
	return in.openSyslogStream(ctx, "tls", c.TLS, int(c.MaxMessage), in.keys.ServerTLS())
}

func (in *Intake) openSyslogUDP(ctx context.Context, addr string, limit int) error {
	if addr == "" {
		return nil
	}
	// Registered before the socket is open, so that the watermark waits for it.
	p := in.spool.Producer("syslog/udp", true)
	u, err := syslog.ListenUDP(ctx, syslog.UDPConfig{Address: addr, MaxMessage: limit, Producer: p, Logger: in.o.Logger, Sockets: in.o.Sockets})
	if err != nil {
		p.Close()
		return cannotListen("syslog.udp", addr, err)
	}
	in.cleanups = append(in.cleanups, u.Close)
	in.receivers = append(in.receivers, receiver{
		run: func(ctx context.Context) error { defer p.Close(); return u.Run(ctx) },
		status: func() futago.ReceiverStatus {
			s := u.Status()
			return futago.ReceiverStatus{
				Name: "syslog/udp", Address: s.Address, Received: s.Received, Bytes: s.Bytes,
				Dropped: s.KernelDrops + s.Refused, Truncated: s.Truncated,
			}
		},
	})
	return nil
}

func (in *Intake) openSyslogStream(ctx context.Context, proto, addr string, limit int, t *tls.Config) error {
	if addr == "" {
		return nil
	}
	name := "syslog/" + proto
	p := in.spool.Producer(name, false)
	st, err := syslog.ListenStream(ctx, syslog.StreamConfig{Address: addr, TLS: t, MaxMessage: limit, Appender: p, Logger: in.o.Logger})
	if err != nil {
		p.Close()
		return cannotListen("syslog."+proto, addr, err)
	}
	in.cleanups = append(in.cleanups, st.Close)
	in.receivers = append(in.receivers, receiver{
		run: func(ctx context.Context) error { defer p.Close(); return st.Run(ctx) },
		status: func() futago.ReceiverStatus {
			s := st.Status()
			return futago.ReceiverStatus{
				Name: name, Address: s.Address, Received: s.Received, Bytes: s.Bytes,
				Dropped: s.Lost, Truncated: s.Truncated, Refused: s.Refused + s.Handshakes, Open: s.Open,
			}
		},
	})
	return nil
}

func (in *Intake) openSNMP(ctx context.Context, dec *snmptrap.Decoder) error {
	addr := in.o.Config.SNMPTrap.UDP
	if addr == "" {
		return nil
	}
	node := in.o.Dir.Node()
	engine, err := snmptrap.OpenEngine(in.o.Dir.Path("snmp-engine.json"),
		snmptrap.EngineID(snmptrap.DefaultEnterprise, []byte(node.ClusterID), node.Member), in.o.Logger)
	if err != nil {
		return err
	}
	// Registered before the socket is open, so that the watermark waits for it.
	p := in.spool.Producer("snmptrap/udp", true)
	conn, err := udp.Listen(ctx, udp.Config{Address: addr, Local: true, Logger: in.o.Logger, Sockets: in.o.Sockets})
	if err != nil {
		p.Close()
		return cannotListen("snmptrap.udp", addr, err)
	}
	in.cleanups = append(in.cleanups, conn.Close)
	r := snmptrap.NewReceiver(snmptrap.Config{
		Socket: conn, Producer: p, Commits: in.spool, Decoder: dec, Engine: engine, Settings: in.o.Settings, Logger: in.o.Logger,
	})
	in.receivers = append(in.receivers, receiver{
		run: func(ctx context.Context) error { defer p.Close(); return r.Run(ctx) },
		status: func() futago.ReceiverStatus {
			u, s := conn.Status(), r.Status()
			return futago.ReceiverStatus{
				Name: "snmptrap/udp", Address: u.Address, Received: u.Received, Bytes: u.Bytes,
				Dropped: u.KernelDrops + s.Refused, Truncated: u.Truncated, Unparsed: s.Unparsed + s.Unauthenticated,
			}
		},
	})
	return nil
}

func (in *Intake) openCustom(ctx context.Context, addr string, t *tls.Config) error {
	if addr == "" {
		return nil
	}
	name, key := "customtrap/http", "customtrap.http"
	if t != nil {
		name, key = "customtrap/https", "customtrap.https"
	}
	p := in.spool.Producer(name, false)
	s, err := customtrap.Listen(ctx, customtrap.Config{
		Address: addr, TLS: t, Producer: p, Commits: in.spool, Settings: in.o.Settings, Logger: in.o.Logger,
	})
	if err != nil {
		p.Close()
		return cannotListen(key, addr, err)
	}
	in.cleanups = append(in.cleanups, s.Close)
	in.receivers = append(in.receivers, receiver{
		run: func(ctx context.Context) error { defer p.Close(); return s.Run(ctx) },
		status: func() futago.ReceiverStatus {
			st := s.Status()
			return futago.ReceiverStatus{
				Name: name, Address: st.Address, Received: st.Elements, Dropped: st.Dropped,
				Refused: st.Rejected + st.Overloaded + st.Refused, Open: st.InWork,
			}
		},
	})
	return nil
}

// Run serves every receiver and forwards. Receivers end first; the forwarder
// goes on until they have, so that what waits for a commitment may get it.
func (in *Intake) Run(ctx context.Context) error {
	forwarding, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	var g errgroup.Group
	g.Go(func() error { return in.forward.Run(forwarding) })
	g.Go(func() error {
		defer stop()
		r, ctx := errgroup.WithContext(ctx)
		for _, rc := range in.receivers {
			r.Go(func() error { return rc.run(ctx) })
		}
		r.Go(func() error { <-ctx.Done(); return nil })
		return r.Wait()
	})
	return g.Wait()
}

// Close releases what Open opened.
func (in *Intake) Close() error {
	var errs []error
	for _, undo := range slices.Backward(in.cleanups) {
		// A receiver that has run has closed its socket by itself.
		if err := undo(); err != nil && !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// Status is the state of an Intake.
type Status struct {
	Spool     futago.SpoolStatus
	Receivers []futago.ReceiverStatus
	Queues    []futago.QueueStatus
}

// Status returns the present state. Receivers come in the order in which they opened.
func (in *Intake) Status() (st Status) {
	// The receivers come first, so that the spool has counted every refusal that they have.
	for _, r := range in.receivers {
		st.Receivers = append(st.Receivers, r.status())
	}
	s, f := in.spool.Status(), in.forward.Status()
	st.Spool = futago.SpoolStatus{
		Depth: s.Depth, Bytes: s.Bytes, LimitBytes: s.LimitBytes, OldestAt: s.OldestAt, Appended: s.Appended, Overflowed: s.Overflowed,
		Largest: s.Largest,
	}
	switch {
	case s.LastError != nil:
		st.Spool.LastError = s.LastError.Error()
	case f.LastError != nil:
		st.Spool.LastError = fmt.Sprintf("forwarding: %v", f.LastError)
	}
	st.Queues = []futago.QueueStatus{{Name: "batches in flight", Depth: uint64(f.InFlight), Limit: forward.DefaultInFlight}}
	return st
}
