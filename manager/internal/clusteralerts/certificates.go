package clusteralerts

import (
	"context"
	"slices"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/fact/alertfact"
)

const certificateExpiry = "certificate-expiry"

// How long before its expiry a certificate raises an alert.
const expiryWarning, expiryCritical = 30 * 24 * time.Hour, 7 * 24 * time.Hour

func (w *watch) certificates(ctx context.Context) error {
	all, err := access.Certificates.All(ctx, w.replica.Records())
	if err != nil {
		return err
	}
	var expiring []alert.Signal
	for _, c := range all {
		end, p := c.Expiry(), alert.Warning
		if left := end.Sub(w.Env.Now()); end.IsZero() || left > expiryWarning {
			continue
		} else if left < expiryCritical {
			p = alert.Critical
		}
		expiring = append(expiring, alert.System(certificateExpiry, c.Name, p, alertfact.CertificateExpires.New(c.Name, end.Format(time.DateOnly))))
	}
	w.alerts.RetireGone(certificateExpiry, alertfact.CertificateRemoved.New(), func(name string) bool {
		return slices.ContainsFunc(all, func(c access.Certificate) bool { return c.Name == name })
	})
	w.alerts.Reconcile(certificateExpiry, alertfact.CertificateReplaced.New(), expiring...)
	return nil
}
