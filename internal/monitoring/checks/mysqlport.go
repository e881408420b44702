package checks

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"time"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/monitoring/checks/mysqlgreeting"
	"github.com/futago/futago/internal/text/charset"
	"github.com/futago/futago/internal/text/compiled"
	"github.com/futago/futago/probes/network"
	"github.com/futago/futago/probes/tcp"
)

// mysqlPort checks the port of MariaDB or MySQL. Unless the check says that it is one, any other server may have that port.
func mysqlPort(c *monitoring.TCP, n *futago.Node) addressCheck {
	banner := c.Banner.Regexp()
	return func(ctx context.Context, to netip.AddrPort) (monitoring.Result, error) {
		start := time.Now()
		var item monitoring.Item
		err := tcp.Probe{Address: to}.Converse(ctx, func(conn net.Conn) error {
			item = latency(start)
			greeting, err := mysqlgreeting.Leave(conn)
			if refusal, refused := errors.AsType[*mysqlgreeting.RefusedError](err); refused {
				item.Outcome = monitoring.Failed
				item = item.Saying(alertfact.ClientRefused.New(to, monitoring.OneLine(refusal.Reply, maxCell)))
				return nil
			}
			if err != nil && c.MySQL {
				return fmt.Errorf("%s sent no valid greeting: %w", to, network.Cause(err))
			}
			if banner == nil {
				return nil
			}
			return awaitBanner(compiled.NewSearch(ctx), io.MultiReader(bytes.NewReader(greeting), conn), to, banner, charset.OfNode(n.Variables))
		})
		return monitoring.Result{item}, err
	}
}
