// Command serve runs the stand-in for Doris or StarRocks until it is killed. To queue a streamloadstub.Fault, send
// POST /fault/TABLE/NAME to the frontend.
package main

import (
	"flag"
	"fmt"
	"log"

	"seikan/appliance/testbed/streamloadstub"
)

func main() {
	product := flag.String("product", "Doris", "Doris or StarRocks")
	httpPort := flag.Int("http", 8030, "HTTP port of the frontend")
	queryPort := flag.Int("mysql", 9030, "MySQL port")
	flag.Parse()
	s, err := streamloadstub.Start(*product, *httpPort, *queryPort)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("frontend %s, backend %s, MySQL %s, user %s, password %s\n", s.Frontend, s.Backend, s.MySQL, streamloadstub.User, streamloadstub.Password)
	select {}
}
