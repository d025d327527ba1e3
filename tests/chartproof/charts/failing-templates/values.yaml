fault: none
