package agent

import (
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/futago/futago/internal/config"
)

// awakePause is the least time between two polls that datagrams cause: anybody can send
// them.
const awakePause = time.Second

// awake waits for datagrams that make the agent poll now. They say nothing, and it does not
// matter when they are lost. nil never wakes anybody.
type awake struct {
	conn  *net.UDPConn
	c     chan struct{}
	due   atomic.Bool // one is on its way to c
	count atomic.Uint64
}

// listenAwake opens the port when the configuration wants plain polling. An agent whose
// polls are held needs no awakes.
func listenAwake(c config.Agent) (*awake, error) {
	if c.Hold > 0 || c.AwakePort == 0 {
		return nil, nil //nolint:nilnil // see awake
	}
	conn, err := net.ListenUDP("udp", &net.UDPAddr{Port: int(c.AwakePort)})
	if err != nil {
		return nil, fmt.Errorf("awake_port: %w", err)
	}
	a := &awake{conn: conn, c: make(chan struct{}, 1)}
	go a.read()
	return a, nil
}

// read passes the first datagram on at once, and merges those of the pause after it.
func (a *awake) read() {
	var b [1]byte
	var next time.Time
	for {
		// A datagram that is cut off is an error on some systems.
		if n, err := a.conn.Read(b[:]); n == 0 && err != nil {
			return // closed
		}
		a.count.Add(1)
		if a.due.Swap(true) {
			continue
		}
		wait := max(time.Until(next), 0)
		next = time.Now().Add(wait + awakePause)
		time.AfterFunc(wait, func() {
			a.due.Store(false)
			select {
			case a.c <- struct{}{}:
			default:
			}
		})
	}
}

// C gets an element when it is time to poll.
func (a *awake) C() <-chan struct{} {
	if a == nil {
		return nil
	}
	return a.c
}

func (a *awake) port() uint16 {
	if a == nil {
		return 0
	}
	return uint16(a.conn.LocalAddr().(*net.UDPAddr).Port)
}

func (a *awake) received() uint64 {
	if a == nil {
		return 0
	}
	return a.count.Load()
}

func (a *awake) close() {
	if a != nil {
		_ = a.conn.Close()
	}
}
