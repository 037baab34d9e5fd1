//go:build js

package clientconfig

// The playground reads one pasted configuration. These stand-ins keep the readers of source code and directories out of
// its download.

func isSource(string) bool { return false }

func namedCode([]*reader) []*codeConsumer { return nil }

func (File) isDirectory() bool { return false }

func readDirectory([]File, Options) (*Config, error) { return nil, ErrNoConsumer }

func yieldDirectory([]File, Options, func(*Config, error) bool) {}

func markShared([]entry)                   {}
func (*merger) placeEdit(*entry, *Setting) {}
func (*Config) placePeers([]File, Options) {}
