package incidents

func kernelMessages() []string { return nil }
