package conf

// IsAboutSetup implements advice.SetupError. If the problem has a cause, that cause decides.
func (p Diagnostic) IsAboutSetup() bool { return p.Cause == nil }
