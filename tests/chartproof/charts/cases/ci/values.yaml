no: case
