package units

import "time"

func monotonic() time.Duration { return 0 }

func signalName(int) string { return "" }
