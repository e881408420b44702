package setupcmd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strconv"
	"syscall"
	"time"
)

// serveDemoPage is the service of the demo's failover group: a page that names its host and process.
// It ends with the process in pidFile.
func serveDemoPage(ctx context.Context, address, pidFile string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		for ctx.Err() == nil && isAlive(pidFile) {
			time.Sleep(time.Second)
		}
		cancel()
	}()
	page := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		fmt.Fprintf(w, "Group %s runs on host %s, as process %d.\n", os.Getenv("FUTAGO_GROUP"), os.Getenv("FUTAGO_HOST"), os.Getpid())
	}
	server := &http.Server{Addr: address, Handler: http.HandlerFunc(page), ReadHeaderTimeout: time.Minute}
	context.AfterFunc(ctx, func() { _ = server.Close() })
	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

func isAlive(pidFile string) bool {
	text, errFile := os.ReadFile(pidFile)
	pid, errNumber := strconv.Atoi(string(text))
	return errFile == nil && errNumber == nil && syscall.Kill(pid, 0) == nil
}
