package alerting

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/alert"
)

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
		expiring = append(expiring, system("certificate-expiry", c.Name, p,
			fmt.Sprintf("certificate %s is valid until %s; replace it with futago certificate load", c.Name, end.Format(time.DateOnly))))
	}
	w.retire("certificate-expiry", "the certificate was removed", func(name string) bool {
		return slices.ContainsFunc(all, func(c access.Certificate) bool { return c.Name == name })
	})
	w.reconcile("certificate-expiry", "the certificate was replaced", expiring...)
	return nil
}
