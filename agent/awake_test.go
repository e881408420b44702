package agent

import (
	"net"
	"testing"
	"time"

	"github.com/futago/futago/internal/config"
)

func TestAwake_Merged(t *testing.T) {
	a, err := listenAwake(config.Agent{AwakePort: freePort(t)})
	if err != nil {
		t.Fatal(err)
	}
	defer a.close()
	c, err := new(net.Dialer).DialContext(t.Context(), "udp", a.conn.LocalAddr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	polls := 0
	for end := time.Now().Add(awakePause + awakePause/2); time.Now().Before(end); {
		if _, err := c.Write([]byte{1, 2}); err != nil {
			t.Fatal(err)
		}
		select {
		case <-a.C():
			polls++
		case <-time.After(time.Millisecond):
		}
	}
	if n := a.received(); polls != 2 || n < 100 {
		t.Errorf("%d polls for %d datagrams", polls, n)
	}
	if held, err := listenAwake(config.DefaultAgent()); held != nil || err != nil || held.port() != 0 {
		t.Errorf("an agent whose polls are held listens: %v", err)
	}
}

func freePort(t *testing.T) uint16 {
	c, err := net.ListenUDP("udp", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	return uint16(c.LocalAddr().(*net.UDPAddr).Port)
}
