#!/bin/sh
# SeaTunnel downloads its connectors with this script. Here they are part of the program.
echo "There is nothing to install: every native connector is compiled in. 'seikan connectors' lists them."
echo "To run another one from SeaTunnel's jar, see 'seikan help hosted-connectors-admin'."
