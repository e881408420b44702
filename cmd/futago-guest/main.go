// Command futago-guest runs inside a virtual machine. It loads the probes that the host asks
// for and sends their records over the hypervisor's channel. See docs/guide/guests.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/futago/futago/internal/failover/guest/loader"
	"github.com/futago/futago/internal/failover/guest/qemu"
	"github.com/futago/futago/internal/version"
)

func main() {
	dir := flag.String("dir", "/run/futago-guest", "state directory, which a reboot must clear")
	socket := flag.String("listen", "", "probe this host itself: listen on NODE.serial in the guest directory of its agent or groups")
	showVersion := flag.Bool("version", false, "print the version")
	flag.Parse()
	if flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	if *showVersion {
		fmt.Fprintln(os.Stdout, version.String())
		return
	}
	if err := run(*dir, *socket, slog.New(slog.NewTextHandler(os.Stderr, nil))); err != nil {
		fmt.Fprintln(os.Stderr, "futago-guest:", err)
		os.Exit(1)
	}
}

func run(dir, socket string, log *slog.Logger) (err error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	l, err := loader.New(dir, log)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	if err := loader.Protect(); err != nil {
		log.Warn("not protected against memory exhaustion", "err", err)
	}
	if socket != "" {
		return serveSocket(ctx, l, socket)
	}
	for logged := ""; ctx.Err() == nil; {
		c, err := qemu.OpenGuest()
		if err == nil {
			err = l.Serve(ctx, c)
		}
		if ctx.Err() == nil && err.Error() != logged {
			log.Warn("waiting for the channel to the host", "err", err)
			logged = err.Error()
		}
		select {
		case <-time.After(500 * time.Millisecond):
		case <-ctx.Done():
		}
	}
	return nil
}

// serveSocket gives the socket to root only, because its client can load kernel modules.
func serveSocket(ctx context.Context, l *loader.Loader, path string) error {
	if info, err := os.Lstat(path); err == nil && info.Mode().Type() == fs.ModeSocket {
		_ = os.Remove(path) // Listen reports it if it is still there
	}
	syscall.Umask(0o077)
	listener, err := new(net.ListenConfig).Listen(ctx, "unix", path)
	if err != nil {
		return err
	}
	defer listener.Close()
	context.AfterFunc(ctx, func() { listener.Close() })
	for {
		c, err := listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return nil
		} else if err != nil {
			return err
		}
		_ = l.Serve(ctx, c) // the host reconnects
	}
}
